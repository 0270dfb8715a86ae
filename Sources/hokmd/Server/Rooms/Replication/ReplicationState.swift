internal import Link

/// Tracks which views reached full replication.
///
/// A server announces a view as replicated once it has taken over every room that the view assigns
/// to it and each successor has a copy. When all servers of the view have announced it, no server
/// of an earlier view is the only holder of a room, so any of those can leave without losing one.
struct ReplicationState {
    /// The latest view that each server announced as replicated.
    private var announcedView: [ServerInstance: UInt64] = [:]
    /// Views that all of their servers announced.
    private(set) var replicatedViews: Set<UInt64> = []

    func hasAnnounced(_ view: UInt64, by server: ServerInstance) -> Bool {
        announcedView[server] == view
    }

    /// - Parameter servers: all servers of the view.
    mutating func announced(
        _ view: UInt64, by server: ServerInstance, among servers: [ServerInstance]
    ) {
        announcedView[server] = view
        if servers.allSatisfy({ announcedView[$0] == view }) { replicatedViews.insert(view) }
    }

    /// Adds views that another server knows to be replicated.
    mutating func learn(_ views: [UInt64]) { replicatedViews.formUnion(views) }

    mutating func forget(before view: UInt64) {
        announcedView = announcedView.filter { $0.value >= view }
        replicatedViews = replicatedViews.filter { $0 >= view }
    }

    /// Whether a later view was replicated while one of these former holders was in it. Then the
    /// rooms that they held have passed to other servers.
    func hasReplaced(
        _ holders: [ServerInstance], since view: UInt64, in map: ServerMap
    ) -> Bool {
        replicatedViews.contains { later in
            later > view && holders.contains { map.contains($0, in: later) ?? false }
        }
    }
}
