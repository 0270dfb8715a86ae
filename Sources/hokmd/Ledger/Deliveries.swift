public import Game

/// How one request to the site's webhook ended.
public enum DeliveryOutcome: Equatable, Sendable {
    case accepted
    case failed(reason: String, retryAfter: Milliseconds?)
}

/// Decides which entries a sender posts to the site, and when it tries again.
///
/// The schedule is in the storage, so a backlog needs no memory.
struct Deliveries {
    private var inFlight: Set<String> = []
    /// Requests that have failed since the last accepted one, and when the first of them did.
    private var failures: (count: Int, since: Milliseconds)?
    private var pausedUntil = Milliseconds.min
    private(set) var lastFailure: String?
    /// When `start` must be called next.
    private(set) var deadline: Milliseconds?

    static let inFlightMax = 16
    /// After so many failures in a row the site is down, and gets one request a second.
    private static let failuresMax = 8
    private static let probeInterval: Milliseconds = 1_000
    /// An entry waits a quarter of its age, within these limits.
    private static let retryDelays: ClosedRange<Milliseconds> = 2_000...3_600_000
    /// The first failure after this age is the last.
    private static let ageMax: Milliseconds = 3 * 86_400_000
    /// After this long, another ledger tries: only this node's firewall may be wrong.
    private static let rejectedAfter: Milliseconds = 30_000

    private(set) var isRejected = false

    /// Returns the entries to send now.
    mutating func start(in storage: any LedgerStorage, now: Milliseconds) throws(LedgerFailure)
        -> [LedgerEntry]
    {
        deadline = pausedUntil > now ? pausedUntil : nil
        let isDown = failures?.count ?? 0 >= Self.failuresMax
        let limit = isDown ? 1 : Self.inFlightMax
        guard deadline == nil, inFlight.count < limit else { return [] }
        var entries: [LedgerEntry] = []
        for (key, due) in try storage.schedule(limit: limit) where !inFlight.contains(key) {
            guard inFlight.count + entries.count < limit else { break }
            guard due <= now else {
                deadline = due
                break
            }
            if let entry = try storage.entry(key) { entries.append(entry) }
        }
        return entries
    }

    /// Call this when the entries from `start` are really sent.
    mutating func sent(_ key: String) { inFlight.insert(key) }

    /// Call this while another ledger is the sender.
    mutating func standBy(hasBacklog: Bool) {
        deadline = nil
        if !hasBacklog { (failures, isRejected, lastFailure) = (nil, false, nil) }
    }

    /// Records the end of a request. This part can't fail.
    mutating func finish(_ key: String, _ outcome: DeliveryOutcome, now: Milliseconds) {
        inFlight.remove(key)
        guard case .failed(let reason, let retryAfter) = outcome else {
            (failures, isRejected, lastFailure) = (nil, false, nil)
            return
        }
        let (count, since) = failures ?? (0, now)
        (failures, lastFailure) = ((count + 1, since), reason)
        isRejected = now - since >= Self.rejectedAfter
        let pause = max(retryAfter ?? 0, count + 1 >= Self.failuresMax ? Self.probeInterval : 0)
        pausedUntil = max(pausedUntil, now + min(pause, Self.retryDelays.upperBound))
    }

    /// Stores the end of a request.
    static func record(
        _ outcome: DeliveryOutcome, of key: String, in storage: any LedgerStorage, now: Milliseconds
    ) throws(LedgerFailure) {
        guard var entry = try storage.entry(key) else { return }
        guard outcome == .accepted else {
            let age = now - Milliseconds(entry.time) * 1_000
            let delay = min(max(age / 4, retryDelays.lowerBound), retryDelays.upperBound)
            let isOver = age >= ageMax || entry.isDelivered
            return try storage.reschedule(key, due: isOver ? nil : now + delay)
        }
        // An operator has asked for it again.
        guard !entry.isDelivered else { return try storage.reschedule(key, due: nil) }
        entry.isDelivered = true
        try storage.put(entry, due: nil)
    }
}
