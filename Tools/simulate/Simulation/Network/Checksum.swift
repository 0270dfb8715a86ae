package import Gossip

/// A fast replacement for the cipher in simulations, used if `World.sum` is set to it.
///
/// All packets stay inside one process, so they need no encryption, and the cipher would take an
/// eighth of all instructions. The checksum still detects packets that were changed, forged or
/// sealed with a key that is not accepted.
package enum Checksum {
    package static let sum = PacketSum { packet, keyID in
        var sum = UInt64(keyID) << 32 | UInt64(packet.byteCount)
        // Each step is a bijection of the sum and of the word, so a single changed word always
        // changes the sum.
        func add(_ word: UInt64) {
            sum = (sum ^ word) &* 0x9E37_79B9_7F4A_7C15
            sum ^= sum >> 32
        }
        var offset = 0
        while offset + 8 <= packet.byteCount {
            add(packet.unsafeLoadUnaligned(fromByteOffset: offset, as: UInt64.self))
            offset += 8
        }
        while offset < packet.byteCount {
            add(UInt64(packet.unsafeLoad(fromByteOffset: offset, as: UInt8.self)))
            offset += 1
        }
        return sum
    }
}
