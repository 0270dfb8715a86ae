internal import Core
import Gossip
import Keys
import Simulation

enum PacketFuzz {
    /// A decoded message must be equal after it was encoded and decoded again.
    static func decode(_ bytes: [UInt8]) {
        if let notice = try? VersionNotice(decoding: bytes) {
            let again = try? VersionNotice(decoding: notice.encode())
            precondition(again == notice, "encoding changed a notice")
        }
        var reader = WireReader(bytes.span.bytes)
        do throws(WireError) {
            while reader.remaining > 0 {
                let message = try Message(from: &reader)
                var writer = WireWriter()
                message.encode(into: &writer)
                let encoded = writer.bytes
                var second = WireReader(encoded.span.bytes)
                let again = try Message(from: &second)
                try second.finish()
                precondition(again == message, "encoding changed a message")
            }
        } catch {}
    }

    /// Machines that have met. Each input starts with a copy of them.
    private static let prepared = Scenario.cluster(of: 3, seed: 1).nodes.map(\.swim)

    /// Delivers the input as messages of a faulty member, by datagram and by TCP.
    static func deliver(_ bytes: [UInt8]) {
        guard let key = Key(bytes: [UInt8](repeating: 5, count: Key.bytesCount)) else { return }
        let sender = prepared[1].own
        var machine = prepared[0]
        var now = machine.now
        var random = Randomness(seed: 1)
        var cipher = PacketCipher(cluster: "sim")
        var packet: [UInt8] = []
        for (number, isStream) in [(1, false), (2, true)] as [(UInt64, Bool)] {
            let header = PacketHeader(
                keyID: key.id, sender: sender.id, instance: sender.incarnation.instance,
                sequence: 1 << 40 + number)
            cipher.seal(bytes, header: header, key: key, using: &random, into: &packet)
            if isStream {
                var reply: [UInt8] = []
                _ = machine.receive(
                    request: packet.span.bytes, from: sender.address, now: now, into: &reply)
                precondition(reply.count <= GossipLimits.frameBytesMax, "a reply exceeds its limit")
            } else {
                machine.receive(packet.span.bytes, from: sender.address, now: now)
            }
            for _ in 0..<3 {
                while let outbound = machine.pollSend(into: &packet) {
                    if case .datagram = outbound {
                        precondition(
                            packet.count <= GossipLimits.packetBytesMax, "a packet's bound")
                    }
                }
                while machine.pollEvent() != nil {}
                now = now.advanced(by: .milliseconds(300))
                machine.advance(to: now)
            }
        }
        precondition(machine.overfullStore() == nil, "a store exceeds its limit")
        precondition(machine.own.incarnation.counter < .max, "the incarnation reached its maximum")
    }
}

enum ViewFuzz {
    static func decode(_ bytes: [UInt8]) {
        if let message = try? ViewMessage(decoding: bytes.span.bytes) {
            let encoded = message.encode()
            let again = try? ViewMessage(decoding: encoded.span.bytes)
            precondition(again == message, "a message comes back as it was written")
        }
        var reader = WireReader(bytes.span.bytes)
        if let view = try? View(from: &reader) {
            var writer = WireWriter()
            view.encode(into: &writer)
            let encoded = writer.bytes
            var second = WireReader(encoded.span.bytes)
            let again = try? View(from: &second)
            precondition(again == view, "a view comes back as it was written")
        }
        if let promises = try? Promises(decoding: bytes) {
            let again = try? Promises(decoding: promises.encode())
            precondition(again == promises, "promises come back as they were written")
        }
    }
}
