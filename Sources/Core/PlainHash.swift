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
