internal import Core

/// Decides how a `visit` message counts. The client sends it once a day, with the days since its
/// last visit, so the gateway needs no history: it only drops the repeats of other tabs and retries.
struct VisitorTally {
    /// Hashes under the random key of this process, not the identifiers. At most 1 MB.
    private var seen = RecentValues<Int, Void>(lifetime: .seconds(3_600), countMax: 98_000)

    /// Returns the counters that the visit increases.
    mutating func count(_ id: String, daysSinceLast: Int?, now: Instant) -> [GatewayCounters.Event]
    {
        var hasher = Hasher()
        hasher.combine(id)
        hasher.combine(daysSinceLast)
        let key = hasher.finalize()
        guard daysSinceLast != 0, seen.value(for: key, now: now) == nil else { return [] }
        seen.set((), for: key, now: now)
        switch daysSinceLast {
        case nil: return [.visitors, .visitorsNew]
        case 1: return [.visitors, .visitorsBackIn1Day, .visitorsBackIn7Days]
        case (2...7)?: return [.visitors, .visitorsBackIn7Days]
        default: return [.visitors]
        }
    }

    mutating func expire(now: Instant) { seen.expire(now: now) }
}
