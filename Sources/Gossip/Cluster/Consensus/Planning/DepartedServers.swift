internal import Core

/// Decides which former servers a view lists as departed.
///
/// A removed server may play on behind a cut until its lease is over. Its rooms must not be restored
/// before that, so it stays listed until it has certainly ended or `ViewTiming.departure` has passed.
/// Neither is a suspicion, so the proposer's evidence is enough.
struct DepartedServers: Sendable {
    /// When each departed server of the latest view can't run rooms any more.
    private var ends: [StoreView.Departed: Instant] = [:]
    private var latest: (number: UInt64, lineage: UInt64) = (0, 0)

    /// Starts the wait for the servers that have departed with this view.
    mutating func observe(_ view: View, wait: Duration, now: Instant) {
        guard let store = view.store else { return }
        // A view that this node has skipped may have listed a server again, with a new lease.
        let before = view.lineage == latest.lineage && view.number <= latest.number + 1 ? ends : [:]
        latest = (view.number, view.lineage)
        ends = [:]
        for server in store.departed { ends[server] = before[server] ?? now.advanced(by: wait) }
    }

    /// Records another node's report that these servers have ended.
    mutating func recordEnded(_ servers: [StoreView.Departed]) {
        for server in servers where ends[server] != nil { ends[server] = .origin }
    }

    /// Does not count a time in which this node did not run, since its clock may have jumped.
    mutating func discount(since: Instant, now: Instant) {
        for (server, end) in ends where end >= since {
            ends[server] = end.advanced(by: since.duration(to: now))
        }
    }

    func nextEnd(after now: Instant) -> Instant { ends.values.filter { $0 > now }.min() ?? .never }

    /// The departed servers of the view that follows `view` and has these servers.
    func next(
        after view: View, servers: [View.Server], now: Instant,
        hasEnded: (StoreView.Departed) -> Bool
    ) -> [StoreView.Departed] {
        let listed = Dictionary(servers.map { ($0.id, $0.instance) }, uniquingKeysWith: max)
        let former = view.servers.map { StoreView.Departed(node: $0.id, instance: $0.instance) }
        let waiting = (view.store?.departed ?? []).filter { now < (ends[$0] ?? .never) }
        let departed = (waiting + former).filter { server in
            (listed[server.node].map { $0 < server.instance } ?? true) && !hasEnded(server)
        }
        return departed.suffix(StoreView.departedMax)
    }
}
