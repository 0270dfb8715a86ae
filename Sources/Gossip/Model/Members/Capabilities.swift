/// What a node's program can do. A feature that needs the support of another node tests for its
/// capability, and never for a release.
///
/// A node announces them in its metadata and in the hello of each link. Only the hello is exact, because metadata
/// may come from an earlier process.
public struct Capabilities: OptionSet, Sendable {
    public let rawValue: UInt64

    public init(rawValue: UInt64) { self.rawValue = rawValue }

    /// The capabilities of the previous release, whose nodes test these bits. A node without them gets no link.
    ///
    /// Bits 0 to 3 must stay clear: a node of release 0.4.0 lists a member that has bit 0 in its views.
    public static let required = Self(rawValue: 0b1111_0000)
    /// As a voter, the node lets the voters change in one step, and never lowers their number by itself.
    public static let fixedVoters = Self(rawValue: 1 << 8)
    /// As a server, the node gives the place of a spectator or a queued player to the client's new session,
    /// and reads a user's entry and terms.
    public static let movesAndTerms = Self(rawValue: 1 << 9)
    /// The capabilities of this program.
    public static let ours: Self = [.required, .fixedVoters, .movesAndTerms]
}
