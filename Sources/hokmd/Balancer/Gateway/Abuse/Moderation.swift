public import Core
internal import Link
internal import Synchronization

/// The word filter, the quotas of addresses and the recent visitors, which all event loops of a
/// gateway share. Moves never pass through it, so its locks are not on their path.
public final class Moderation: Sendable {
    struct Quotas {
        var rooms: AddressQuota
        var wrongCodes: AddressQuota
        /// Enough for all players of three tables to report the same name.
        var reports = AddressQuota(perMinute: 10)
        /// Keeps one address from inflating the visitor counts without limit.
        var visits: AddressQuota
    }

    let quotas: Mutex<Quotas>
    let visitors = Mutex(VisitorTally())
    private let currentFilter = Mutex(WordFilter())

    public init(limits: GatewayLimits) {
        // An operator whose players share an address has raised the limit of connections.
        let byDefault = max(
            limits.connectionsPerAddressMax, GatewayLimits().connectionsPerAddressMax)
        quotas = Mutex(
            Quotas(
                rooms: AddressQuota(perMinute: limits.roomsPerAddressMax ?? byDefault),
                wrongCodes: AddressQuota(
                    perMinute: limits.wrongCodesPerAddressMax ?? byDefault / 4),
                visits: AddressQuota(perMinute: byDefault)))
    }

    public var filter: WordFilter {
        get { currentFilter.withLock { $0 } }
        set { currentFilter.withLock { $0 = newValue } }
    }

    /// Forgets old addresses and visitors. Without this call, an idle gateway would keep them.
    public func expire(now: Instant) {
        visitors.withLock { $0.expire(now: now) }
        quotas.withLock {
            $0.rooms.expire(now: now)
            $0.wrongCodes.expire(now: now)
            $0.reports.expire(now: now)
            $0.visits.expire(now: now)
        }
    }
}

/// Decides how a `visit` message counts. The client sends it once a day, with the days since its
/// last visit, so the gateway needs no history: it only drops the repeats of other tabs and retries.
struct VisitorTally {
    /// Hashes under the random key of this process, not the identifiers. At most 1 MB.
    private var seen = RecentValues<Int, Void>(lifetime: .seconds(3_600), countMax: 98_000)

    /// Returns the counters that the visit increases.
    mutating func count(_ id: String, daysSinceLast: Int?, now: Instant) -> [Counter] {
        var hasher = Hasher()
        hasher.combine(id)
        hasher.combine(daysSinceLast)
        let key = hasher.finalize()
        guard daysSinceLast != 0, seen.value(for: key, now: now) == nil else { return [] }
        seen.set((), for: key, now: now)
        switch daysSinceLast {
        case nil: return [.visitors, .visitorsNew]
        case 1: return [.visitors, .returnedWithinDay, .returnedWithinWeek]
        case (2...7)?: return [.visitors, .returnedWithinWeek]
        default: return [.visitors]
        }
    }

    mutating func expire(now: Instant) { seen.expire(now: now) }
}
