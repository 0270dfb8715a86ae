internal import Core
package import Link
internal import Logging
internal import Platform
internal import StoreMessages
internal import StoreReplication
internal import Synchronization

/// Collects the metrics and the problems of a node's store from its threads, and logs their changes.
package final class StoreMeter: Sendable {
    private struct State {
        var status = StoreStatus()
        var results: StoreTotals
        var database: ReportedMetrics.Database?
        var hasLeftDatabase = false
        var slowWrite: (time: Duration, at: ContinuousClock.Instant)?
        var failedRequests = LogThrottle<String>(interval: .seconds(60))
    }

    private let state: Mutex<State>
    private let hasWebhook: Bool
    private let observeWrite: @Sendable (Duration) -> Void
    private let log: Logger

    /// A primary waits this long for a disk.
    static let slowWriteMin = Duration.seconds(1)
    private static let slowWriteShownFor = Duration.seconds(15)

    init(
        _ totals: StoreTotals, hasWebhook: Bool, log: Logger,
        observeWrite: @escaping @Sendable (Duration) -> Void
    ) {
        state = Mutex(State(results: totals))
        self.hasWebhook = hasWebhook
        self.log = log
        self.observeWrite = observeWrite
    }

    var status: StoreStatus { state.withLock { $0.status } }

    /// Nil with the built-in store.
    package var database: ReportedMetrics.Database? {
        state.withLock { state in
            var database = state.database
            if state.results.failure != nil { database?.isUsable = false }
            return database
        }
    }

    /// Whether the node has used PostgreSQL before this start, and its `store.db` has had no batch since.
    var hasLeftDatabase: Bool {
        get { state.withLock { $0.hasLeftDatabase } }
        set { state.withLock { $0.hasLeftDatabase = newValue } }
    }

    package var totals: StoreTotals {
        var totals = state.withLock { $0.results }
        let status = status
        totals.isListed = status.isListed
        totals.isSender = status.isPrimary
        if let slow = state.withLock({ $0.slowWrite }), .now - slow.at < Self.slowWriteShownFor {
            totals.slowWrite = slow.time
        }
        totals.pruned = status.site.pruned
        // The rows of an unlisted disk are outdated, and so is a former primary's state of the site.
        if !status.isListed {
            totals.backlog = nil
            totals.isTooLarge = false
        }
        guard status.isPrimary else { return totals }
        totals.isFull = status.site.isFull
        totals.pausedSeconds = status.site.pausedSeconds
        totals.lastDeliveryFailure = status.site.lastFailure
        return totals
    }

    func record(_ status: StoreStatus) {
        let before = state.withLock { exchange(&$0.status, with: status) }
        if hasWebhook, status.isPrimary, !before.isPrimary { log.info("sending webhooks") }
    }

    func record(_ outcome: DeliveryOutcome) {
        guard let reason = outcome.failure else { return update { $0.acceptedRequests += 1 } }
        update { $0.failedRequests += 1 }
        let now = SystemClock.monotonic
        if let suppressed = state.withLock({ $0.failedRequests.admit(reason, now: now) }) {
            log.warning(
                "webhook failed", metadata: ["reason": "\(reason)", "suppressed": "\(suppressed)"])
        }
    }

    func record(write time: Duration) {
        observeWrite(time)
        if time > Self.slowWriteMin { state.withLock { $0.slowWrite = (time, .now) } }
    }

    package func record(loss: String?) {
        guard let loss else { return }
        update {
            $0.discarded = loss
            $0.discardedAt = .now
        }
    }

    func record(_ database: ReportedMetrics.Database) { state.withLock { $0.database = database } }

    /// It blocks while it reads.
    func measure(_ store: any StoreReader, bytes: Int) {
        let usage = try? store.usage()
        let backlog = !hasWebhook || usage?.undelivered == 0 ? nil : try? store.backlog()
        if let usage { state.withLock { $0.results.rooms = usage.rooms } }
        update {
            $0.bytes = bytes
            $0.backlog = backlog
            $0.isTooLarge = (usage?.excessBytes ?? 0) > 0 && bytes > $0.bytesMax
        }
    }

    /// - Parameter change: it must not block.
    func update(_ change: (inout StoreTotals) -> Void) {
        let (before, after) = state.withLock { state in
            let before = state.results
            change(&state.results)
            return (before, state.results)
        }
        // Operators search for the lines about rooms and for those about results. One file has both.
        if let reason = after.discarded, after.discardedAt != before.discardedAt {
            log.error("stored rooms discarded", metadata: ["reason": "\(reason)"])
            log.error("stored results discarded", metadata: ["reason": "\(reason)"])
        }
        if let reason = after.failure?.reason, reason != before.failure?.reason {
            log.error("store not written", metadata: ["reason": "\(reason)"])
            log.error("results not written", metadata: ["reason": "\(reason)"])
        } else if after.failure == nil, before.failure != nil {
            log.notice("store written again")
            log.notice("results written again")
        }
    }
}
