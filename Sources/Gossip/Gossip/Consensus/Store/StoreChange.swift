public import Core

/// A change of the replicas that the voters make only on request. It is valid for one view number.
public enum StoreChange: Equatable, Sendable {
    case replicas(ReplicaRequest)
    /// An operator declared these nodes lost, while the voters have a majority.
    case recovery(view: UInt64, lost: Set<NodeID>)

    var isRecovery: Bool { if case .recovery = self { true } else { false } }

    /// The number of the view that the changed one must follow.
    var view: UInt64 {
        switch self {
        case .replicas(let request): request.view
        case .recovery(let view, _): view
        }
    }
}

/// The changes of the store that wait for the next view at one node.
struct PendingStoreChanges: Sendable {
    /// A change that this node repeats to the voters.
    struct Outgoing: Sendable {
        let change: StoreChange
        var nextRequest: Instant
        /// When the node gives up.
        let end: Instant
        var repeats = 0
    }

    var outgoing: Outgoing?
    /// The change that this node proposes as a voter.
    var received: (change: StoreChange, until: Instant)?

    /// The nodes that an operator has declared lost at this node, while that recovery runs.
    var lost: Set<NodeID>? {
        if case .recovery(_, let lost) = outgoing?.change { lost } else { nil }
    }

    var deadline: Instant {
        min(outgoing?.nextRequest ?? .never, outgoing?.end ?? .never, received?.until ?? .never)
    }
}
