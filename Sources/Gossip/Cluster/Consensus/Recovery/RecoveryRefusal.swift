public import Core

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
