internal import Core
internal import Game
internal import Gossip
internal import Link

/// What this server knows of past views, to tell a room that never existed from one that was lost
/// with its servers and may come back with them.
struct ViewHistory {
    /// Whether no other server was in any view before this instance started.
    private let wasSingleNode: Bool
    /// The first view that this instance installed; 0 before it.
    private var firstView: UInt64 = 0
    /// When each server left the view. It may come back with rooms.
    private var departedAt: [ServerInstance: Instant] = [:]
    /// Since when views have been missing here that another server may have; nil if none is
    /// missing.
    private(set) var missingSince: Instant?
    /// Until when other servers may still send the missing views; nil if they have had the time.
    private(set) var awaitedUntil: Instant?
    /// The newest view that has been awaited. An old gap may never close, and each new one needs its time.
    private var awaitedView: UInt64 = 0

    init(wasSingleNode: Bool) {
        self.wasSingleNode = wasSingleNode
    }

    /// Records which servers the newest view no longer has.
    ///
    /// - Parameter before: the servers of the previous view.
    mutating func installed(
        _ map: ServerMap, after before: [ServerInstance], now: Instant
    ) {
        if firstView == 0 { firstView = map.number }
        departedAt = departedAt.filter { $0.value + RoomSettings.newestCopyWaitMax > now }
        for server in before where !map.contains(server) { departedAt[server] = now }
        for server in map.servers { departedAt[server] = nil }
    }

    /// Records the servers of an older view that this server has just learned of.
    mutating func learned(_ view: View, in map: ServerMap, now: Instant) {
        // The time at which they left is not known, only that they may come back.
        for server in view.servers.map(\.serverInstance)
        where !map.contains(server) && departedAt[server] == nil { departedAt[server] = now }
    }

    /// Starts or ends the wait for missing views.
    mutating func updateMissing(in map: ServerMap, now: Instant) {
        guard let missing = map.missing, !(wasSingleNode && missing.upperBound < firstView) else {
            missingSince = nil
            awaitedUntil = nil
            return
        }
        guard missingSince == nil || missing.upperBound > awaitedView else { return }
        missingSince = missingSince ?? now
        awaitedView = missing.upperBound
        awaitedUntil = now + RoomSettings.historyAwaitedMax
    }

    /// Gives a server that has only now been asked the time to send the missing views.
    mutating func restartWait(now: Instant) {
        if missingSince != nil { awaitedUntil = now + RoomSettings.historyAwaitedMax }
    }

    /// Ends the wait for missing views when every server that has them would have sent them.
    ///
    /// - Returns: whether the wait ended just now.
    mutating func endWait(now: Instant) -> Bool {
        guard let until = awaitedUntil, until <= now else { return false }
        awaitedUntil = nil
        return true
    }

    /// Whether the room may have been lost: all its holders left before others had it, and one of
    /// them left so recently that it is still waited for. While views are missing, this is assumed.
    func mayHaveLost(_ room: RoomCode, in cluster: ClusterStatus, now: Instant) -> Bool {
        let map = cluster.map
        let own = cluster.own
        let replication = cluster.replicated
        // No server may have the missing views any more, so the wait for them is limited.
        let ignoresMissing =
            missingSince.map { $0 + RoomSettings.newestCopyWaitMax <= now } ?? true
        if !ignoresMissing, map.missing != nil { return true }
        func areLost(_ holders: [ServerInstance], since view: UInt64) -> Bool {
            guard !holders.contains(where: { map.contains($0) }) else { return false }
            // A room of an earlier instance of this server is here or nowhere. A shut-out server
            // never returns with its rooms.
            let isAwaited = holders.contains { holder in
                holder.id != own.id && !map.isShutOut(holder)
                    && departedAt[holder].map { $0 + RoomSettings.newestCopyWaitMax > now }
                        ?? false
            }
            return isAwaited && !replication.hasReplaced(holders, since: view, in: map)
        }
        return map.wasHeldByDeparted(room) { holders, view in
            if areLost(holders, since: view) { return true }
            // Until a view is replicated, a room's owner may be its only holder.
            return !replication.replicatedViews.contains(view)
                && areLost(Array(holders.prefix(1)), since: view)
        }
    }
}
