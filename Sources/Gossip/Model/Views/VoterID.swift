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

    /// Disk ids from this value on belong to nodes that lose their promises when they stop. The id
    /// carries this fact because views store it, and because nodes of all versions pass it on.
    public static let volatileMin: UInt64 = 0xFF_FFFF << 40

    /// Draws the id of a new disk.
    package static func newDisk(
        isVolatile: Bool, using generator: inout some RandomNumberGenerator
    ) -> UInt64 {
        .random(in: isVolatile ? volatileMin...(.max) : 1...(volatileMin - 1), using: &generator)
    }

    /// Whether the node has no state directory, or was launched by a scaler. A view that
    /// release 0.2.0 stored does not mark such nodes.
    public var isVolatile: Bool { disk >= Self.volatileMin }

    public static func < (one: VoterID, other: VoterID) -> Bool {
        (one.node, one.disk) < (other.node, other.disk)
    }
}
