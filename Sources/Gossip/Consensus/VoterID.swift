public import Core

/// Identifies a voter by its node and by the disk that stores its promises.
///
/// A node that lost its disk has lost its promises. It keeps its node id, draws a new disk id, and
/// so counts as another voter.
public struct VoterID: Hashable, Comparable, Sendable {
    public let node: NodeID
    /// Drawn at random when the state directory is created. Never 0.
    public let disk: UInt64

    public init(node: NodeID, disk: UInt64) {
        self.node = node
        self.disk = disk
    }

    public static func < (one: VoterID, other: VoterID) -> Bool {
        (one.node, one.disk) < (other.node, other.disk)
    }
}
