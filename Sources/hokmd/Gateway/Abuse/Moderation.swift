public import Core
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
