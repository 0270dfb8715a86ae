/// What a node's program can do. A feature that needs the support of another node tests for its
/// capability, and never for a release.
///
/// A node announces them in its metadata and in the hello of each link. Only the hello is exact:
/// metadata may be that of an earlier process, and lacks this field for a moment if a node of
/// release 0.3.0 has forwarded it.
public struct Capabilities: OptionSet, Sendable {
    public let rawValue: UInt64

    public init(rawValue: UInt64) { self.rawValue = rawValue }

    /// The node has the frames of keepers and ledgers, without which it gets no link.
    public static let keepers = Self(rawValue: 1 << 0)
    /// A server reads each `RoomRequest` by its tag, and refuses those that it lacks.
    public static let taggedRequests = Self(rawValue: 1 << 1)
    /// A gateway's sessions keep their whole profile through a handover.
    public static let wholeProfiles = Self(rawValue: 1 << 2)
    /// A server answers a request for the tombstone of a room.
    public static let tombstones = Self(rawValue: 1 << 3)
    /// The node reads views with a `StoreView`, and uses that store.
    public static let store = Self(rawValue: 1 << 4)

    /// Those of this program.
    public static let ours: Self = [.keepers, .taggedRequests, .wholeProfiles, .tombstones, .store]
}
