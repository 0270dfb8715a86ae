public import Core

/// A node's part in the recovery of a cluster that has lost the majority of its voters.
struct RecoveryState: Sendable {
    /// A recovery that an operator has requested at this node.
    struct Attempt: Sendable {
        let lineage: UInt64
        /// The number of the view that the recovered one follows.
        let number: UInt64
        /// The nodes of that view that are not present.
        let absent: [NodeID]
        /// The nodes that the operator has named.
        let lost: Set<NodeID>
        /// The survivors that have not agreed yet.
        var awaited: [NodeID]
        var nextRequest: Instant
        let end: Instant
    }

    /// The start of this node, or when it last lost the majority or learned a view.
    var stalledSince: Instant
    var attempt: Attempt?
    /// The recovery to which this node has agreed in its current view. It agrees to no other one
    /// before `until`.
    var consent: (lineage: UInt64, until: Instant)?
    /// Whether the cluster was recovered without this node, which then takes no further part.
    var isFenced = false

    var deadline: Instant { attempt.map { min($0.nextRequest, $0.end) } ?? .never }
}

/// Why a cluster was not recovered. Nothing has changed then.
public enum RecoveryRefusal: Error, Equatable, Sendable {
    case noCluster
    case hasMajority
    /// This node would be the first voter, but it drains, can't write to its disk, or was launched
    /// by a scaler.
    case cannotVote
    /// The majority was seen too recently. The value is the time that is left.
    case tooEarly(Duration)
    /// These voters or replicas are missing, and the operator has not named all of them as lost.
    case unconfirmed(missing: [NodeID])
    /// The operator named these nodes as lost, but they are present.
    case alive([NodeID])
    /// Another recovery is under way.
    case busy
    /// This survivor reaches a lost node, has seen a majority recently, or has another view.
    case opposed(by: NodeID)
    case unanswered(by: [NodeID])
}
