internal import Keys

/// A checksum that replaces the cipher when simulated nodes communicate inside one process. It
/// encrypts nothing. RepositoryTests ensures that the released program creates none.
public struct PacketSum: Sendable {
    /// Computes the checksum of a packet without its tag, and of the id of its key.
    let of: @Sendable (_ packet: RawSpan, _ keyID: UInt32) -> UInt64

    public init(_ of: @escaping @Sendable (_ packet: RawSpan, _ keyID: UInt32) -> UInt64) {
        self.of = of
    }

    /// As long as the cipher's tag.
    func tag(_ packet: RawSpan, _ key: Key) -> (UInt64, UInt64) {
        let sum = of(packet, key.id)
        return (sum, ~sum)
    }
}
