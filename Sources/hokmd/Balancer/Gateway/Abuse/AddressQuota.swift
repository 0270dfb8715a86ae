internal import Core

/// Limits how often each address may do something in a minute. An address may use a whole minute's
/// quota at once, and regains it evenly. An IPv6 address also uses the larger quota of its /48.
struct AddressQuota {
    /// The time in which an address regains one use; zero without a limit.
    private let interval: Duration
    /// The used part of each address's quota. The limit on the count keeps this under 4 MB.
    private var buckets = RecentValues<Admission.Origin, LeakyBucket>(
        lifetime: debtMax, countMax: 49_000)

    private static let period = Duration.seconds(60)
    /// Uses that are counted after their answer can exceed the quota. The address then waits longer.
    private static let debtMax = period * 5

    /// - Parameter perMinute: 0 for no limit.
    init(perMinute: Int) {
        interval = perMinute > 0 ? .microseconds(60_000_000 / perMinute) : .zero
    }

    /// Counts uses, or returns them if `uses` is negative.
    mutating func count(_ uses: Int, of origin: Admission.Origin, now: Instant) {
        guard interval > .zero else { return }
        for (unit, cost) in costs(origin) {
            let debt = min(max(.zero, debt(of: unit, now: now) + cost * uses), Self.debtMax)
            buckets.set(LeakyBucket(debt: debt, at: now), for: unit, now: now)
        }
    }

    /// Counts a use if the quota allows it.
    mutating func take(_ origin: Admission.Origin, now: Instant) -> Bool {
        for (unit, cost) in costs(origin) where debt(of: unit, now: now) + cost > Self.period {
            return false
        }
        count(1, of: origin, now: now)
        return true
    }

    /// The units that a use counts for, each with the time in which it regains the use.
    private func costs(_ origin: Admission.Origin) -> [(Admission.Origin, Duration)] {
        guard let site = origin.site else { return [(origin, interval)] }
        return [(origin, interval), (site, interval / Admission.Origin.siteFactor)]
    }

    mutating func expire(now: Instant) { buckets.expire(now: now) }

    private mutating func debt(of origin: Admission.Origin, now: Instant) -> Duration {
        buckets.value(for: origin, now: now)?.debt(at: now) ?? .zero
    }
}
