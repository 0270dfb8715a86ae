import ClusterStore
internal import Core
@preconcurrency import Dispatch
import Game
import Gossip
import Ledger
import Logging
import NIOCore
import StoreFile
import Synchronization

/// Runs all work on a replica's file, in order and off the event loops. Its methods don't wait,
/// except `retireFile`.
final class StoreThread: Sendable {
    private struct Open {
        let file: ReplicaFile
        var disk: StoreDisk
        /// A full disk still reads, so only a write ends the failure of a write.
        var hasWriteFailed = false
        /// The latest loss that the file itself has reported.
        var loss: String?
    }

    let site: SiteWebhook?
    let meter: StoreMeter
    private let timeScale: TimeScale
    private let log: Logger
    private let queue = DispatchQueue(label: "store")
    private let timer: any DispatchSourceTimer
    /// Only `queue` uses it. Nil before `open` and after `close`.
    private let state = Mutex<Open?>(nil)
    private let makeFile: @Sendable () -> ReplicaFile

    static let hanging = LedgerFailure("the disk does not answer")

    /// Reads the webhook's secret file, which blocks.
    init(
        folder: String, _ settings: Settings, keyring: Keyring, log: Logger,
        observeWrite: @escaping @Sendable (Duration) -> Void
    ) throws(Failure) {
        site = try settings.makeWebhook(log: log)
        let sizeMax = settings.site.resultsSize.bytes
        (timeScale, self.log) = (settings.timeScale, log)
        makeFile = { ReplicaFile(folder: folder, sizeMax: sizeMax, keyring: keyring) }
        meter = StoreMeter(
            LedgerTotals(folder: folder, bytesMax: sizeMax), hasWebhook: site != nil, log: log,
            observeWrite: observeWrite)
        timer = DispatchSource.makeTimerSource(queue: queue)
        timer.setEventHandler { [weak self] in
            self?.site?.sender.reloadSecrets()
            self?.work { _ in }
        }
        timer.activate()
    }

    /// The monotonic time of the store on this node.
    var now: Milliseconds { Milliseconds(timeScale.instant(.now()).nanoseconds / 1_000_000) }

    /// After a failure, each job tries to open the file again.
    func open(completion: @escaping @Sendable () -> Void) {
        queue.async { [self] in
            state.withLock {
                let file = makeFile()
                $0 = Open(file: file, disk: StoreDisk(file, events: site?.events ?? []))
            }
            work { open in
                let start = ContinuousClock.now
                do throws(LedgerFailure) {
                    let rooms = try open.file.usage().rooms
                    let time = Int((.now - start) / .milliseconds(1))
                    log.info(
                        "store opened", metadata: ["rooms": "\(rooms)", "milliseconds": "\(time)"])
                } catch { meter.update { $0.failure = error.reason } }
            }
            timer.schedule(deadline: .now() + 1, repeating: 1)
            completion()
        }
    }

    func close(completion: @escaping @Sendable () -> Void) {
        queue.async { [self] in
            timer.schedule(deadline: .distantFuture)
            state.withLock { $0.take()?.file.close() }
            log.info("store closed", metadata: ["rooms": "\(meter.rooms.rooms)"])
            completion()
        }
    }

    func run(_ job: DiskJob, completion: @escaping @Sendable (DiskResult) -> Void) {
        submit { [self] open in
            let start = ContinuousClock.now
            let result = open.disk.run(job, now: now)
            completion(result)
            if job.isWrite { open.hasWriteFailed = result.failure != nil }
            if job.isWrite, result.failure == nil { meter.record(write: .now - start) }
            guard result.failure != nil || !open.hasWriteFailed else { return }
            meter.update { $0.failure = result.failure?.reason }
        }
    }

    func read<Value: Sendable>(
        _ body: @escaping @Sendable (ReplicaFile) throws(LedgerFailure) -> Value,
        into promise: EventLoopPromise<Value>
    ) {
        // Queries would pile up behind a disk that hangs.
        if let since = meter.results.busySince, .now - since > StoreMeter.slowWriteMin {
            return promise.fail(Self.hanging)
        }
        submit { open in promise.completeWith(Result { try body(open.file) }) }
    }

    func use(_ keyring: Keyring) { submit { $0.file.use(keyring) } }

    /// Keeps the file of another cluster for `ForeignResults`.
    func retireFileSoon(unlessOf lineage: UInt64) {
        submit { _ = try? $0.file.retire(unlessOf: lineage) }
    }

    /// Blocks until `store.db` is not that of another cluster, or returns false.
    func retireFile(unlessOf lineage: UInt64) -> Bool {
        var isDone = false
        queue.sync { work { isDone = (try? $0.file.retire(unlessOf: lineage)) ?? false } }
        return isDone
    }

    func resumeDeliveries() { submit { $0.disk.resumeDeliveries() } }

    private func submit(_ body: @escaping @Sendable (inout Open) -> Void) {
        queue.async { self.work(body) }
    }

    private func work(_ body: (inout Open) -> Void) {
        state.withLock { state in
            guard var open = state.take() else { return }
            meter.update { $0.busySince = .now }
            body(&open)
            open.file.maintain()
            if exchange(&open.loss, with: open.file.loss) != open.loss {
                meter.record(loss: open.loss)
            }
            measure(open.file)
            state = open
        }
    }

    private func measure(_ file: ReplicaFile) {
        let (usage, bytes) = (try? file.usage(), file.bytes)
        let backlog = site == nil || usage?.undelivered == 0 ? nil : try? file.backlog()
        if let usage { meter.record(rooms: usage.rooms) }
        meter.update {
            ($0.bytes, $0.backlog, $0.busySince) = (bytes, backlog, nil)
            $0.isTooLarge = usage?.excessBytes ?? 0 > 0 && bytes > $0.bytesMax
            $0.secretProblem = site?.sender.secretProblem
        }
    }
}

extension ReplicaFile: ResultReader {
    func hasResult(_ id: String) throws(LedgerFailure) -> Bool {
        try entry(id).map { $0.entry.isResult && !$0.entry.isPruned } ?? false
    }
}
