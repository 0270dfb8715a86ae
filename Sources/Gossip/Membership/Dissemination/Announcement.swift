public import Core

/// A broadcast to all members. Delivery is unordered and best effort, and each member receives it
/// once.
public struct Announcement: Equatable, Sendable {
    public var origin: NodeID
    public var instance: UInt64
    /// Counts the announcements of this instance.
    public var number: UInt32
    public var bytes: [UInt8]
}
