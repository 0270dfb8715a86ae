public import Core

/// An input of `ViewMachine`.
public enum ViewEvent: Equatable, Sendable {
    /// The first of all events.
    case start
    /// The time `ViewMachine.nextDeadline` is reached.
    case tick
    /// Gossip has a new record of a member, possibly of this node itself. `heard` is when gossip
    /// last received something from the member directly.
    case member(Member, heard: Instant?)
    /// This node received something from the member by another way than gossip, for example a frame
    /// over a link.
    case heard(NodeID)
    /// The member's machine refused this node's connection to the gossip port, so the process of
    /// the member's current instance has ended.
    case refused(NodeID)
    /// Gossip has removed the member from its table.
    case forgotten(NodeID)
    /// An operator declared that the member's current instance is gone (`hokmd forget NODE`).
    case dismiss(NodeID)
    /// These servers were launched by a scaler and have ended: their provisioner does not list them
    /// any more.
    case ended(Set<NodeID>)
    case message(ViewMessage, from: NodeID)
    /// The addresses of the nodes that this node is configured to join. `areAll` is false while
    /// some names are being looked up for the first time.
    case seeds([Address], areAll: Bool = true)
    /// The node `at` has a view of this number, or can be expected to have it.
    case newer(UInt64, at: NodeID)
    /// The record with this token, and all records before it, are on disk.
    case persisted(token: UInt64)
    /// A record could not be written to disk. The node does not vote again until it restarts.
    case persistFailed
}

/// An action that `ViewMachine` requests from its shell. The shell must carry out effects in their
/// order.
public enum ViewEffect: Equatable, Sendable {
    /// Write the record to disk, then report `persisted`. The record MUST be on disk by then. A
    /// node without a state directory reports it at once.
    case persist(Promises, token: UInt64)
    case send(ViewMessage, to: NodeID)
    /// This agreed view is in force from now on. It is on disk, unless the disk has failed or takes
    /// too long.
    case install(View)
    /// Whether the voters that are present in this node's evidence are a quorum.
    case majority(Bool)
    /// A member belongs to a cluster that was founded separately. This is an operator's mistake.
    case foreign(lineage: UInt64, at: NodeID)
    /// This node founded its cluster again, since the voters of the view with this number have
    /// ended for good.
    case refounded(after: UInt64)
    /// A voter disagreed with this node's proposal for this number.
    case opposed(number: UInt64, by: NodeID)
    /// The view lists a later instance of this node than the current one, for example because the
    /// clock was set back. The node MUST continue as a later instance than this (`SWIM.outlive`).
    case outlive(UInt64)
    /// The node's metadata MUST contain this disk id from now on. 0 means that the node does not
    /// offer its vote.
    case offer(disk: UInt64)
    /// The disk failed, so this node does not vote any more.
    case muted
}
