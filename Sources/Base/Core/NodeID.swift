internal import CSodium

/// The short identifier of a node: the first 8 bytes of the BLAKE2b hash of its name.
///
/// Operators choose names, which may be long. Packets, tables and views contain the id instead, and
/// are sorted by it. In a cluster of 500 members, the probability that two names have the same id
/// is 1 in 10¹⁴. The second of these nodes would then be rejected like any node with a duplicate
/// name.
public struct NodeID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(rawValue: UInt64) {
        self.rawValue = rawValue
    }

    /// The id of the node with this name.
    public init(name: String) {
        // The buffer must have `crypto_generichash_BYTES`, since another length gives another hash.
        var hash: (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)
        var name = name
        withUnsafeMutableBytes(of: &hash) { hash in
            guard let first = hash.baseAddress?.assumingMemoryBound(to: UInt8.self) else { return }
            name.withUTF8 { text in
                _ = crypto_generichash(
                    first, hash.count, text.baseAddress, UInt64(text.count), nil, 0)
            }
        }
        rawValue = UInt64(bigEndian: hash.0)
    }

    public static func < (one: NodeID, other: NodeID) -> Bool { one.rawValue < other.rawValue }

    /// The id is a hash already, so a simple hash function is enough.
    public func _rawHashValue(seed: Int) -> Int { rawValue.plainHash(seed: seed) }

    /// 16 hexadecimal digits.
    public var description: String { rawValue.hexText }
}

extension UInt64 {
    /// A fast hash for keys that an attacker can't choose: counters, random numbers of this node,
    /// and values that are hashes already. It is one multiplication, while SipHash, which resists
    /// chosen keys, takes 150 instructions. Each packet causes several look-ups of members.
    @inlinable
    public func plainHash(seed: Int) -> Int {
        let product = (self ^ UInt64(truncatingIfNeeded: seed)) &* 0x9E37_79B9_7F4A_7C15
        return Int(truncatingIfNeeded: product ^ product >> 32)
    }
}

extension Sequence<NodeID> {
    /// These nodes in the order of their IDs, as a ring that begins at `first` or at the next one.
    package func ring(from first: NodeID) -> [NodeID] {
        let sorted = sorted()
        return sorted.filter { $0 >= first } + sorted.filter { $0 < first }
    }
}
