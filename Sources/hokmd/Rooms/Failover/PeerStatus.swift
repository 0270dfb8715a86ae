internal import Game
internal import Link

/// Which other servers this one is connected to, and which of them are draining.
struct PeerStatus {
    private var connected: Set<ServerInstance> = []
    /// When the connection to each server was lost.
    private var lostAt: [ServerInstance: Milliseconds] = [:]
    /// Servers that drain according to gossip, whether they are in the view or not.
    var draining: Set<ServerInstance> = []
    /// Whether this node sees a majority of the voters. Without one, the other servers may have
    /// installed newer views.
    var seesMajority = true

    func isConnected(_ server: ServerInstance) -> Bool { connected.contains(server) }

    /// - Returns: when the connection was lost before; nil for the first one.
    mutating func connect(_ server: ServerInstance) -> Milliseconds? {
        connected.insert(server)
        return lostAt.removeValue(forKey: server)
    }

    mutating func disconnect(_ server: ServerInstance, now: Milliseconds) {
        if connected.remove(server) != nil { lostAt[server] = now }
    }

    func lossTime(of server: ServerInstance) -> Milliseconds? { lostAt[server] }

    /// Forgets losses after which no room is taken over any more.
    mutating func forgetOldLosses(now: Milliseconds) {
        lostAt = lostAt.filter { now - $0.value <= RoomSettings.newestCopyWaitMax }
    }
}
