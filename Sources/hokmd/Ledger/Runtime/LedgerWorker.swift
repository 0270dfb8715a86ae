internal import Core
internal import Game
internal import Logging
internal import Platform
internal import Store

/// The metrics and the problems of a node's ledger.
package struct LedgerTotals: Equatable, Sendable {
    /// The events that the site has not accepted.
    package struct Backlog: Equatable, Sendable {
        package var count: Int
        /// When the oldest was made, in seconds since 1970.
        package var oldest: Int64
        /// Whether the oldest gets another attempt.
        package var isRetried: Bool

        package var ageSeconds: Int { Int(max(0, SystemClock.seconds - oldest)) }
    }

    package var folder: String
    package var bytesMax: Int
    package var bytes = 0
    /// Whether it is a keeper's ledger, and has copied the entries of the others.
    package var isCurrent = false
    package var isSender = false
    /// Nil without a webhook, too.
    package var backlog: Backlog?
    package var acceptedRequests = 0
    package var failedRequests = 0
    package var lastDeliveryFailure: String?
    package var pruned = 0
    /// Whether the file exceeds `bytesMax` although nothing more may be deleted.
    package var isTooLarge = false
    /// Why the file can't be read or written.
    package var failure: String?
    /// Why the file was given up, and when.
    package var discarded: String?
    package var discardedAt: ContinuousClock.Instant?
    /// When the running turn began.
    package var busySince: ContinuousClock.Instant?
    package var secretProblem: String?

    package init(folder: String, bytesMax: Int) {
        (self.folder, self.bytesMax) = (folder, bytesMax)
    }
}

/// The work of a ledger's thread: the turns of its machine, and the care for its file. Every
/// method blocks.
struct LedgerWorker {
    let storage: StoredLedger
    private(set) var totals: LedgerTotals
    private var machine: LedgerMachine
    private let webhook: WebhookSender?
    private let logger: Logger
    private var maintainedAt = ContinuousClock.now - maintenanceInterval
    private var isPruning = false

    private static let maintenanceInterval = Duration.seconds(1)
    /// Only the sender notices that it gives an event up, which it does after three days.
    private static let retriedSecondsMax: Int64 = 4 * 86_400

    /// Returns nil while another process has the file.
    init?(node: NodeID, _ options: LedgerService.Options, logger: Logger) {
        storage = StoredLedger(folder: options.folder, sizeMax: options.sizeMax)
        guard storage.open() else { return nil }
        machine = LedgerMachine(
            node: node, storage: storage, events: options.events, now: SystemClock.milliseconds)
        totals = LedgerTotals(folder: options.folder, bytesMax: options.sizeMax)
        (webhook, self.logger) = (options.webhook, logger)
    }

    /// The time until the next turn without an input. It is short enough to follow a changed clock.
    var idleTime: Milliseconds {
        guard !isPruning else { return 0 }
        return min(max(0, (machine.nextDeadline ?? .max) - SystemClock.milliseconds), 1_000)
    }

    mutating func turn(_ inbox: LedgerInbox) -> [LedgerEffect] {
        // Servers repeat their requests when a ledger has recovered from a failure.
        if inbox.hasDropped { storage.nextFailure = LedgerFailure("the disk is too slow") }
        let inputs = inbox.all
        for case .delivered(_, let outcome) in inputs {
            if outcome == .accepted {
                totals.acceptedRequests += 1
            } else {
                totals.failedRequests += 1
            }
        }
        return machine.turn(inputs, now: SystemClock.milliseconds)
    }

    /// Does what follows a turn, but need not delay its effects.
    mutating func maintain() {
        let isDue = maintainedAt.duration(to: .now) >= Self.maintenanceInterval
        if isDue {
            maintainedAt = .now
            webhook?.reloadSecrets()
        }
        // Near the limit, one second of results would be too much.
        if isDue || isPruning || totals.bytes > totals.bytesMax / 2 { prune() }
        storage.file.maintain()
        let before = totals
        totals.bytes = storage.file.bytes
        totals.isTooLarge = !isPruning && totals.bytes > totals.bytesMax
        (totals.isCurrent, totals.isSender) = (machine.status.isCurrent, machine.isSender)
        (totals.failure, totals.secretProblem) = (machine.failure?.reason, webhook?.secretProblem)
        totals.lastDeliveryFailure = machine.lastDeliveryFailure
        totals.discarded = storage.loss.map { LedgerFailure($0.problem).reason }
        totals.discardedAt = storage.loss?.at
        if webhook != nil { totals.backlog = try? storage.backlog() }
        logChanges(since: before)
    }

    private mutating func prune() {
        let now = SystemClock.seconds
        let isStandby = machine.status.isCurrent && !machine.isSender
        let retriedSince = webhook == nil ? now : isStandby ? now - Self.retriedSecondsMax : 0
        let count = (try? storage.prune(now: now, retriedSince: retriedSince)) ?? 0
        totals.pruned += count
        isPruning = count > 0
    }

    private func logChanges(since before: LedgerTotals) {
        if let reason = totals.discarded, totals.discardedAt != before.discardedAt {
            logger.error("stored results discarded", metadata: ["reason": "\(reason)"])
        }
        if let reason = totals.failure, reason != before.failure {
            logger.error("results not written", metadata: ["reason": "\(reason)"])
        } else if totals.failure == nil, before.failure != nil {
            logger.notice("results written again")
        }
        if webhook != nil, totals.isSender, !before.isSender { logger.info("sending webhooks") }
    }
}
