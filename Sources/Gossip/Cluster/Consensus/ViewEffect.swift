public import Core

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
    /// The result of the event `recover`.
    case recovery(Result<View, RecoveryRefusal>)
    /// This node continues in the cluster that was recovered from the view with this number.
    case recovered(after: UInt64)
    /// The cluster has gone on without this node. The process MUST end without a drain. With this
    /// record on disk, its next start joins that cluster.
    case shutOut(Promises)
    /// A voter disagreed with this node's proposal for this number.
    case opposed(number: UInt64, by: NodeID)
    /// The view lists a later instance of this node than the current one, for example because the
    /// clock was set back. The node MUST continue as a later instance than this (`SWIM.adoptNewerInstance`).
    case adoptNewerInstance(UInt64)
    /// The node's metadata MUST contain this disk id from now on.
    case offer(disk: UInt64)
    /// `ViewMachine.isAwaitingVote` has become false.
    case voteSettled
    /// The new value of `Metadata.diskPace`.
    case diskPace(DiskPace)
    /// The disk failed, so this node does not vote any more.
    case votingDisabled
}
