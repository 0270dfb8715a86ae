/// The list of replicas that the store's primary requests for the next view.
///
/// A request always leads to a later view, but that view may have been chosen without it. The
/// request is void then.
public struct ReplicaRequest: Equatable, Sendable {
    /// The number of the view in which the sender is the primary.
    public var view: UInt64
    public var replicas: [StoreView.Replica]
    public var minimum: Int
    /// Raises `StoreView.floor`.
    public var floor = StoreView.Floor()
    /// Whether the store has all that the nodes had in their files (`StorePhase.importing`).
    public var endsImport = false

    public init(view: UInt64, replicas: [StoreView.Replica], minimum: Int) {
        self.view = view
        self.replicas = replicas
        self.minimum = minimum
    }

    /// An empty list would let the voters found a second store.
    public var isWellFormed: Bool {
        !replicas.isEmpty && StoreView(replicas: replicas, minimum: minimum).isWellFormed
    }
}
