internal import Core
internal import Game
internal import Gossip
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

        package init(count: Int, oldest: Int64, isRetried: Bool) {
            (self.count, self.oldest, self.isRetried) = (count, oldest, isRetried)
        }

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
    /// For how long no request is sent, because the site has asked for a pause.
    package var pausedSeconds: Int?
    package var pruned = 0
    /// Whether the file exceeds `bytesMax` although nothing more may be deleted.
    package var isTooLarge = false
    /// Whether undelivered results fill the space, so that servers must refuse orders.
    package var isFull = false
    /// Why the file can't be read or written.
    package var failure: String?
    /// Why entries were lost, and when.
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
    private var upkeep: LedgerUpkeep
    private let webhook: WebhookSender?
    private let logger: Logger
    private var maintainedAt = ContinuousClock.now - maintenanceInterval
    private var isPruning = false
    private var hasKeepers = true

    private static let maintenanceInterval = Duration.seconds(1)

    /// Returns nil while another process has the file.
    init?(node: NodeID, _ options: LedgerService.Options, logger: Logger) {
        storage = StoredLedger(folder: options.folder, sizeMax: options.sizeMax)
        guard storage.open() else { return nil }
        machine = LedgerMachine(
            node: node, storage: storage, events: options.events, now: storage.now)
        (upkeep, storage.hasWebhook) = (LedgerUpkeep(storage), options.webhook != nil)
        totals = LedgerTotals(folder: options.folder, bytesMax: options.sizeMax)
        (webhook, self.logger) = (options.webhook, logger)
    }

    /// The time until the next turn without an input. It is short enough for the upkeep.
    /// Nil once the store has all entries.
    var idleTime: Milliseconds? {
        guard !isPruning else { return 0 }
        guard hasKeepers || totals.bytes > 0 || totals.isFull || machine.nextDeadline != nil else {
            return nil
        }
        return min(max(0, (machine.nextDeadline ?? .max) - storage.now), 1_000)
    }

    mutating func turn(_ inbox: LedgerInbox) -> [LedgerEffect] {
        // Servers repeat their requests when a ledger has recovered from a failure.
        if inbox.hasDropped { storage.nextFailure = StoreFailure("the disk is too slow") }
        let inputs = inbox.all
        for case .cluster(let view, _) in inputs { hasKeepers = view.hasKeepers }
        for case .delivered(_, let outcome) in inputs {
            if outcome == .accepted {
                totals.acceptedRequests += 1
            } else {
                totals.failedRequests += 1
            }
        }
        return machine.turn(inputs, now: storage.now)
    }

    /// Does what follows a turn, but need not delay its effects.
    mutating func maintain() {
        let isDue = maintainedAt.duration(to: .now) >= Self.maintenanceInterval
        let before = totals
        if machine.hasPeerWithWebhook { storage.hasWebhook = true }
        if isDue {
            maintainedAt = .now
            webhook?.reloadSecrets()
            try? upkeep.scrub()
        }
        // Near the limit, one second of results would be too much.
        if isDue || isPruning || totals.bytes > totals.bytesMax / 2 {
            let count = try? upkeep.prune()
            (totals.pruned, isPruning) = (totals.pruned + (count ?? 0), count != nil)
        }
        storage.file.maintain(syncsMark: isDue)
        totals.bytes = storage.file.files.bytes
        totals.isTooLarge = !isPruning && totals.bytes > totals.bytesMax
        if !isPruning, isDue || totals.isTooLarge != before.isTooLarge {
            totals.isFull = machine.status.isKeeper && (try? upkeep.isFull()) == true
        }
        totals.pausedSeconds = machine.pause(at: storage.now).map { Int($0 + 999) / 1_000 }
        (totals.isCurrent, totals.isSender) = (machine.status.isCurrent, machine.isSender)
        (totals.failure, totals.secretProblem) = (machine.failure?.reason, webhook?.secretProblem)
        totals.lastDeliveryFailure = machine.lastDeliveryFailure
        totals.discarded = storage.file.loss.map {
            "\(StoreFailure($0.problem).reason); \($0.detail)"
        }
        totals.discardedAt = storage.file.loss?.at
        if webhook != nil { totals.backlog = try? storage.backlog() }
        logChanges(since: before)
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
        if !hasKeepers, totals.bytes == 0, before.bytes > 0 {
            logger.info("file put aside", metadata: ["file": "\(storage.file.files.path)"])
        }
        if webhook != nil, totals.isSender, !before.isSender { logger.info("sending webhooks") }
    }
}
