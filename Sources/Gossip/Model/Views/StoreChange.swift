public import Core

/// A change of the replicas that the voters make only on request. It is valid for one view number.
public enum StoreChange: Equatable, Sendable {
    case replicas(ReplicaRequest)
    /// An operator declared these nodes lost, while the voters have a majority.
    case recovery(view: UInt64, lost: Set<NodeID>)

    public var isRecovery: Bool { if case .recovery = self { true } else { false } }

    /// The number of the view that the changed one must follow.
    public var view: UInt64 {
        switch self {
        case .replicas(let request): request.view
        case .recovery(let view, _): view
        }
    }
}
