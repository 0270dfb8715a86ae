internal import Core
public import StoreMessages

/// The stored entries, as far as `Deliveries` reads them.
public protocol DeliverySource {
    func entry(_ key: String) throws(StoreFailure) -> SiteEntry?
    /// The keys of the entries that are to be sent, the earliest first.
    func schedule(limit: Int) throws(StoreFailure) -> [(key: String, due: ScheduleTime)]
}

/// Decides which entries a sender posts to the site now.
///
/// A new entry goes first, and has connections that the backlog can't take. So events that always
/// fail delay no other one, even if they make the site seem down.
package struct Deliveries {
    /// When each running request was sent.
    private var inFlight: [String: ScheduleTime] = [:]
    private var window = RequestWindow()
    /// The latest entries that have had no attempt. The schedule has them too.
    private var fresh: [String] = []
    /// The requests that have failed since the site last worked.
    private var failures = 0
    private var probeAt = ScheduleTime.longAgo
    /// The end of the pause that the site has asked for.
    package private(set) var pausedUntil = ScheduleTime.longAgo
    package private(set) var lastFailure: String?
    /// When `start` must be called next.
    package private(set) var deadline: ScheduleTime?

    private static let freshMax = 256
    /// After so many failures in a row the site is down, and gets one retry a second.
    private static let failuresMax = 8
    private static let probeInterval = Duration.seconds(1)

    package init() {}

    package mutating func add(_ key: String) {
        if fresh.count == Self.freshMax { fresh.removeFirst() }
        fresh.append(key)
    }

    /// Returns the entries to send now.
    package mutating func start(in storage: any DeliverySource, now: ScheduleTime)
        throws(StoreFailure)
        -> [SiteEntry]
    {
        deadline = pausedUntil > now ? pausedUntil : nil
        guard deadline == nil else { return [] }
        var taken = Set(inFlight.keys)
        var entries = [SiteEntry]()
        while taken.count < window.size, let key = fresh.popLast() {
            if let entry = try storage.entry(key), !entry.isDelivered, taken.insert(key).inserted {
                entries.insert(entry, at: 0)
            }
        }
        let isDown = failures >= Self.failuresMax
        let limit = isDown ? 1 : window.size * 3 / 4
        defer { if taken.count >= limit { window.noteFull() } }
        guard taken.count < limit else { return entries }
        for (key, due) in try storage.schedule(limit: limit) where !taken.contains(key) {
            guard taken.count < limit else { break }
            let time = isDown ? max(due, probeAt) : due
            guard time <= now else {
                deadline = time
                break
            }
            taken.insert(key)
            if let entry = try storage.entry(key) { entries.append(entry) }
        }
        if isDown, !entries.isEmpty { probeAt = now + Self.probeInterval }
        return entries
    }

    /// Call this when the entries from `start` are really sent.
    package mutating func sent(_ key: String, now: ScheduleTime) {
        invariant(inFlight[key] == nil, "an event has one request at a time")
        invariant(inFlight.count < window.size, "the requests to the site are limited")
        inFlight[key] = now
    }

    /// Ends a pause, and treats the site as working again.
    package mutating func resume() {
        pausedUntil = .longAgo
        failures = 0
    }

    /// Records the end of a request.
    package mutating func finish(_ key: String, _ outcome: DeliveryOutcome, now: ScheduleTime) {
        let sentAt = inFlight.removeValue(forKey: key)
        switch outcome {
        case .accepted:
            failures = 0
            if let sentAt { window.noteAnswer(after: now - sentAt) }
        case .refused: failures = 0
        case .failed(_, let retryAfter):
            window.noteFailure()
            failures += 1
            // A burst that meets an outage joins the backlog.
            if failures == Self.failuresMax {
                fresh = []
                probeAt = now + Self.probeInterval
            }
            pausedUntil = max(
                pausedUntil, now + min(retryAfter ?? .zero, RetrySchedule.delays.upperBound))
        }
        lastFailure = outcome.failure
    }
}
