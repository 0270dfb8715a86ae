public import Core

/// A scaler's request for the cordoned servers of the next view (`StoreView.cordoned`).
public struct CordonRequest: Equatable, Sendable {
    /// The number of the view that the changed one must follow. A late request thus lifts no newer cordon.
    public let view: UInt64
    /// In ascending order.
    public let servers: [NodeID]

    /// Keeps as many of the first servers as a view can have.
    public init(view: UInt64, servers: [NodeID]) {
        self.view = view
        self.servers = Set(servers.prefix(StoreView.cordonedMax)).sorted()
    }

    /// The requested servers that a view with these servers and this store can cordon. The others may have
    /// rooms that they are not giving away.
    func granted(among listed: [View.Server], _ store: StoreView) -> [NodeID] {
        servers.filter { id in
            store.cordoned.contains(id)
                || !store.departed.contains { $0.node == id }
                    && (store.stopping.contains(id) || !listed.contains { $0.id == id })
        }
    }
}
