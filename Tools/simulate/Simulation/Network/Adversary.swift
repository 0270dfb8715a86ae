internal import Core
internal import Gossip

/// An attacker on the network that has no key. It records packets, sends them again with other
/// sender and receiver addresses, and sends random bytes.
struct Adversary: Sendable {
    /// A recorded or forged datagram.
    struct Packet: Sendable {
        var bytes: [UInt8]
        var from: Address
        var to: Address
        /// The first receiver, if the attacker passes the packet on to another one.
        var intercepted: Address?
    }

    private static let keptMax = 512

    private var kept: [Packet] = []
    private var next = 0
    private(set) var sentCount = 0

    /// An address that no node uses. The attacker forges packets from such addresses.
    static func victim(_ number: Int) -> Address {
        Address(ipv4: 0xC000_0200 | UInt32(number & 0xFF), port: 7_946)
    }

    mutating func record(_ packet: Packet, using random: inout Randomness) {
        // After the buffer is full, only a sample is kept. So it also contains packets of much
        // earlier instances.
        guard kept.count < Adversary.keptMax || random.chance(0.05) else { return }
        if kept.count < Adversary.keptMax {
            kept.append(packet)
        } else {
            kept[next] = packet
            next = (next + 1) % Adversary.keptMax
        }
    }

    /// Returns a packet to send now; nil while nothing has been recorded.
    mutating func inject(at addresses: [Address], using random: inout Randomness) -> Packet? {
        guard !addresses.isEmpty, var packet = kept.randomElement(using: &random) else {
            return nil
        }
        sentCount += 1
        switch random.pick(0...5) {
        case 0: break
        case 1:
            packet.intercepted = packet.to
            packet.to = addresses[random.pick(0...addresses.count - 1)]
        case 2: packet.from = Adversary.victim(random.pick(0...3))
        case 3:
            packet.to = addresses[random.pick(0...addresses.count - 1)]
            packet.from = Adversary.victim(random.pick(0...3))
        case 4:
            // The header stays valid, the rest does not.
            packet.from = Adversary.victim(random.pick(0...3))
            for index in packet.bytes.indices.dropFirst(31) where random.chance(0.1) {
                packet.bytes[index] = UInt8(truncatingIfNeeded: random.next())
            }
        default:
            packet.from = Adversary.victim(random.pick(0...3))
            packet.bytes = random.bytes(random.pick(0...1_400))
        }
        return packet
    }
}
