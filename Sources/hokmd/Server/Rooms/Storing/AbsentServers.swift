internal import Core
internal import Gossip

/// Tracks the servers that have stayed away beyond their lease, and are not known to have ended. They
/// may return with tables that opened behind a cut, which the store has never had.
struct AbsentServers {
    private var departedAt: [StoreView.Departed: Instant] = [:]
    private(set) var mayReturn = false

    mutating func install(_ view: View, now: Instant) {
        let listed = Set(view.store?.departed ?? [])
        for server in listed where departedAt[server] == nil { departedAt[server] = now }
        // Before its lease is over, the voters drop only a server that has ended.
        let awaited = RoomLease.duration..<RoomSettings.newestCopyWaitMax
        departedAt = departedAt.filter { server, since in
            listed.contains(server)
                || view.server(server.node) == nil && awaited.contains(now - since)
        }
        mayReturn = departedAt.count > listed.count
    }
}
