package import Core
@preconcurrency internal import Dispatch
internal import Game
internal import Link
package import Logging
internal import Sockets
internal import Store
internal import Synchronization

/// Runs a node's ledger on a thread of its own, and posts its events to the site.
///
/// The methods return at once. A turn takes all inputs that have arrived, so they share one commit.
package final class LedgerService: Sendable {
    package struct Options: Sendable {
        let folder: String
        let sizeMax: Int
        package var webhook: WebhookSender?
        /// The webhook's address, as far as it is not secret.
        package var site: String?
        /// The events that the site wants; none without a webhook.
        package var events: Set<WebhookEvent> = []
        /// Receives each change of `LedgerTotals.isFull`. It must not block.
        package var announceFull: @Sendable (Bool) -> Void = { _ in }

        package init(folder: String, sizeMax: Int) {
            (self.folder, self.sizeMax) = (folder, sizeMax)
        }
    }

    private struct Shared {
        var inbox = LedgerInbox()
        var isTurnQueued = false
        var isClosed = false
        var totals: LedgerTotals
        var handle: @Sendable ([LedgerEffect]) -> Void = { _ in }
    }

    /// The old process of a handover closes the file within milliseconds.
    private static let lockRetryInterval: Milliseconds = 10
    private static let lockReportedAfter = Duration.seconds(2)

    package let options: Options
    private let node: NodeID
    private let logger: Logger
    private let queue = DispatchQueue(label: "ledger")
    private let timer: any DispatchSourceTimer
    private let shared: Mutex<Shared>
    /// Only `queue` uses it. Nil before the file is free, and after `close`.
    private let worker = Mutex<LedgerWorker?>(nil)
    private let failureLog = Mutex(LogThrottle(interval: .seconds(60)))
    private let began = ContinuousClock.now

    package init(node: NodeID, _ options: Options, logger: Logger) {
        (self.node, self.options, self.logger) = (node, options, logger)
        shared = Mutex(
            Shared(totals: LedgerTotals(folder: options.folder, bytesMax: options.sizeMax)))
        timer = DispatchSource.makeTimerSource(queue: queue)
        timer.setEventHandler { [weak self] in self?.turn() }
        timer.activate()
    }

    /// The state after the latest turn.
    package var totals: LedgerTotals { shared.withLock { $0.totals } }

    /// Opens the file, as soon as no other process has it. Call it before any input.
    ///
    /// - Parameter handle: carries out the effects that concern links. It must not block.
    package func start(_ handle: @escaping @Sendable ([LedgerEffect]) -> Void) {
        shared.withLock { $0.handle = handle }
        timer.schedule(deadline: .now())
    }

    package func submit(_ input: LedgerInput) {
        let needsTurn = shared.withLock { shared in
            guard !shared.isClosed else { return false }
            shared.inbox.add(input)
            return !exchange(&shared.isTurnQueued, with: true)
        }
        if needsTurn { queue.async { self.turn() } }
    }

    /// Runs `body` after the turn of all earlier inputs, and commits its changes.
    package func perform<Value: Sendable>(
        _ body: @escaping @Sendable (StoredLedger) throws(StoreFailure) -> Value
    ) async throws(StoreFailure) -> Value {
        // Queries would pile up behind a disk that hangs.
        if let since = totals.busySince, since.duration(to: .now) > QueryLimits.answerTimeMax {
            throw StoreFailure(totals.failure ?? "the disk does not answer")
        }
        let result: Result<Value, StoreFailure> = await withCheckedContinuation { waiter in
            queue.async { [self] in
                worker.withLock { worker in
                    waiter.resume(
                        returning: Result { [storage = worker?.storage] () throws(StoreFailure) in
                            guard let storage else { throw StoreFailure("the ledger is not open") }
                            let value = try body(storage)
                            try storage.attempt(storage.file.commit)
                            return value
                        })
                }
                turn()
            }
        }
        return try result.get()
    }

    /// Leaves the file to the next process. The next sender repeats the requests that are under way.
    package func close(completion: @escaping @Sendable () -> Void) {
        queue.async { [self] in
            shared.withLock { $0.isClosed = true }
            timer.cancel()
            worker.withLock { $0.take()?.storage.file.close() }
            completion()
        }
    }

    private func turn() {
        let isClosed = shared.withLock { shared in
            shared.totals.busySince = shared.totals.busySince ?? .now
            return shared.isClosed
        }
        guard !isClosed else { return }
        let idleTime = worker.withLock { worker -> Milliseconds? in
            if worker == nil { worker = LedgerWorker(node: node, options, logger: logger) }
            guard worker != nil else {
                reportLock()
                return Self.lockRetryInterval
            }
            let (inbox, handle) = shared.withLock { shared in
                shared.isTurnQueued = false
                return (exchange(&shared.inbox, with: LedgerInbox()), shared.handle)
            }
            let effects = worker?.turn(inbox) ?? []
            if !effects.isEmpty { handle(effects) }
            for case .deliver(let entry) in effects { deliver(entry) }
            worker?.maintain()
            if let totals = worker?.totals {
                let before = shared.withLock { exchange(&$0.totals, with: totals) }
                if totals.isFull != before.isFull { options.announceFull(totals.isFull) }
            }
            return worker?.idleTime
        }
        timer.schedule(deadline: idleTime.map { .now() + .milliseconds(Int($0)) } ?? .distantFuture)
    }

    private func reportLock() {
        let (totals, reason) = (totals, StoreFailure(.locked).reason)
        guard totals.failure == nil, let since = totals.busySince,
            .now - since > Self.lockReportedAfter
        else { return }
        shared.withLock { $0.totals.failure = reason }
        logger.error("results not written", metadata: ["reason": "\(reason)"])
    }

    private func deliver(_ entry: SiteEntry) {
        options.webhook?.send(id: entry.webhookID, body: entry.body) { [self, key = entry.key] in
            submit(.delivered(key: key, $0))
            guard let reason = $0.failure else { return }
            let now = Instant.origin.advanced(by: began.duration(to: .now))
            guard let suppressed = failureLog.withLock({ $0.admit(reason, now: now) }) else {
                return
            }
            logger.warning(
                "webhook failed", metadata: ["reason": "\(reason)", "suppressed": "\(suppressed)"])
        }
    }
}

/// The inputs that wait for a ledger's next turn. Their number is limited, also if the disk hangs.
struct LedgerInbox {
    private var inputs: [LedgerInput] = []
    private var frames = 0
    /// Of the dropped frames, each server's latest report of the ledgers. It is not repeated.
    private var reports: [LinkID: LedgerFrame] = [:]

    /// Several seconds of the highest load, and about 20 MB.
    static let framesMax = 16_384

    var hasDropped: Bool { frames > Self.framesMax }

    var all: [LedgerInput] {
        inputs + reports.map { .received(FrameBatch(view: 0, frames: [$1]), on: $0) }
    }

    mutating func add(_ input: LedgerInput) {
        guard case .received(let batch, let link) = input else { return inputs.append(input) }
        frames += batch.frames.count
        guard hasDropped else { return inputs.append(input) }
        for case .peers(let ledgers) in batch.frames { reports[link] = .peers(ledgers) }
    }
}
