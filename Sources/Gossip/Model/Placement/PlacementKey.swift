/// The key that decides which servers hold an object: a room, or a singleton of the cluster such as
/// the lobby.
public struct PlacementKey: Hashable, Sendable {
    /// The key's hash, evenly distributed over 64 bits.
    public let hash: UInt64
    /// The first character of a room's code (`RegionMap`); nil for a singleton.
    public let prefix: UInt32?

    /// The key of a room: the 30 bits of its six-character code.
    public init(code: UInt32) {
        hash = PlacementKey.mix(UInt64(code))
        prefix = code >> RegionMap.suffixBits
    }

    /// The key of a named singleton, such as `lobby`. Hashes the name with FNV-1a; the highest bit
    /// is set, so no room code has the same key.
    public init(name: String) {
        let bits = name.utf8.reduce(0xCBF2_9CE4_8422_2325 as UInt64) {
            ($0 ^ UInt64($1)) &* 0x0000_0100_0000_01B3
        }
        hash = PlacementKey.mix(bits | 1 << 63)
        prefix = nil
    }

    /// A bijection in which each bit of the input changes half of the output bits on average (the
    /// finaliser of SplitMix64: Steele, Lea, Flood 2014).
    @inline(__always)
    static func mix(_ value: UInt64) -> UInt64 {
        var bits = value &+ 0x9E37_79B9_7F4A_7C15
        bits = (bits ^ bits >> 30) &* 0xBF58_476D_1CE4_E5B9
        bits = (bits ^ bits >> 27) &* 0x94D0_49BB_1331_11EB
        return bits ^ bits >> 31
    }
}
