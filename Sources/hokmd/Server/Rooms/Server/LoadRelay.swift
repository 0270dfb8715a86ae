internal import Core
internal import Link

/// Spares the servers of a large cluster from sending each load report to all others.
///
/// The lobby's server needs all reports anyway. It sends them as one digest to the servers that are
/// in it, and these stop sending to each other. Without a recent digest they send to all again.
struct LoadRelay {
    /// On the lobby's server: the recent reports of servers that can read a digest.
    private var collected: [NodeID: (load: NodeReport.Load, at: Instant)] = [:]
    /// On the others: the servers of the latest digest.
    private var covered: Set<NodeID> = []
    private var coveredUntil = Instant.longAgo

    /// With fewer servers, a digest saves too little for the second by which it delays a report.
    static let serversMin = 8
    /// One and a half times `RoomServer.reportInterval`.
    private static let ageMax = Duration.milliseconds(1_500)

    mutating func collect(_ load: NodeReport.Load, of node: NodeID, now: Instant) {
        collected[node] = (load, now)
    }

    /// The digest to send now, if any.
    mutating func digest(now: Instant) -> LoadDigest? {
        collected = collected.filter { now - $0.value.at <= Self.ageMax }
        return collected.count < Self.serversMin ? nil : LoadDigest(collected.mapValues(\.load))
    }

    mutating func received(_ digest: LoadDigest, at own: NodeID, now: Instant) {
        covered = digest.loads[own] == nil ? [] : Set(digest.loads.keys)
        coveredUntil = now + Self.ageMax
    }

    /// Whether that server gets this one's reports in a digest.
    func covers(_ node: NodeID, now: Instant) -> Bool {
        now <= coveredUntil && covered.contains(node)
    }
}
