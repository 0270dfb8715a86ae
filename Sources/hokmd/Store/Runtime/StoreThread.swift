import ClusterStore
internal import Core
import Delivery
@preconcurrency import Dispatch
import Game
import Gossip
import Link
import Logging
import NIOCore
import Postgres
import StoreFile
import Synchronization

/// Runs all work on a replica's file or database, in order and off the event loops. Its methods don't wait,
/// except `foreignFiles`.
final class StoreThread: Sendable {
    let site: SiteWebhook?
    let meter: StoreMeter
    /// The latest commit in PostgreSQL that an earlier process has recorded.
    let formerMark: StorePosition?
    private let timeScale: TimeScale
    private let log: Logger
    private let queue = DispatchQueue(label: "store")
    private let timer: any DispatchSourceTimer
    /// Only `queue` uses it. Nil before `open` and after `close`.
    private let state = Mutex<(any StoreBackend)?>(nil)
    private let makeBackend: @Sendable () -> any StoreBackend

    var hanging: StoreFailure {
        StoreFailure("the \(meter.database == nil ? "disk" : "database") does not answer")
    }

    /// Reads the webhook's secret file, which blocks.
    init(
        folder: String, database: PostgresURL?, _ settings: Settings, keyring: Keyring, log: Logger,
        observeWrite: @escaping @Sendable (Duration) -> Void
    ) throws(Failure) {
        site = try settings.makeWebhook(log: log)
        let sizeMax = settings.site.resultsSize.bytes
        (timeScale, self.log) = (settings.timeScale, log)
        meter = StoreMeter(
            StoreTotals(folder: folder, bytesMax: sizeMax), hasWebhook: site != nil, log: log,
            observeWrite: observeWrite)
        formerMark = StoredState(folder: folder).databaseMark
        meter.hasLeftDatabase = database == nil && formerMark != nil
        if let database { meter.record(NodeFigures.Database(address: database.description)) }
        makeBackend = { [meter, events = site?.events ?? []] in
            guard let database else {
                let file = settings.replicaFile(in: folder, keyring: keyring)
                return FileBackend(file, events: events, meter: meter)
            }
            let store = settings.postgresStore(at: database, keyring: keyring)
            return DatabaseBackend(store, events: events, meter: meter)
        }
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
            state.withLock { $0 = makeBackend() }
            work { backend in
                let start = ContinuousClock.now
                do throws(StoreFailure) {
                    try backend.open()
                    let rooms = try backend.reader.usage().rooms
                    let time = Int((.now - start) / .milliseconds(1))
                    log.info(
                        "store opened", metadata: ["rooms": "\(rooms)", "milliseconds": "\(time)"])
                } catch { meter.update { $0.failure = error } }
            }
            timer.schedule(deadline: .now() + 1, repeating: 1)
            completion()
        }
    }

    func close(completion: @escaping @Sendable () -> Void) {
        queue.async { [self] in
            timer.schedule(deadline: .distantFuture)
            state.withLock { $0.take()?.close() }
            log.info("store closed", metadata: ["rooms": "\(meter.totals.rooms)"])
            completion()
        }
    }

    func run(_ job: DiskJob, completion: @escaping @Sendable (DiskResult) -> Void) {
        submit { [self] backend in
            let start = ContinuousClock.now
            let result = backend.run(job, now: now)
            completion(result)
            if job.isWrite, result.failure == nil { meter.record(write: .now - start) }
        }
    }

    func perform<Value: Sendable>(
        _ body: @escaping @Sendable (any StoreBackend) throws(StoreFailure) -> Value,
        into promise: EventLoopPromise<Value>
    ) {
        // Queries would pile up behind a disk that hangs.
        if let since = meter.totals.busySince, .now - since > StoreMeter.slowWriteMin {
            return promise.fail(hanging)
        }
        submit { backend in promise.completeWith(Result { try body(backend) }) }
    }

    func use(_ keyring: Keyring) { submit { $0.use(keyring) } }

    /// The paths of all `ForeignFile`s; nil while `store.db` may still be that of another cluster. It blocks.
    func foreignFiles(of lineage: UInt64) -> [String]? {
        queue.sync {
            var isRetired = false
            work { isRetired = $0.retireFile(unlessOf: lineage) }
            return isRetired ? try? ForeignFile.paths(in: meter.totals.folder) : nil
        }
    }

    func resumeDeliveries() { submit { $0.resumeDeliveries() } }

    private func submit(_ body: @escaping @Sendable (any StoreBackend) -> Void) {
        queue.async { self.work(body) }
    }

    private func work(_ body: (any StoreBackend) -> Void) {
        state.withLock { backend in
            guard let backend else { return }
            meter.update { $0.busySince = .now }
            body(backend)
            backend.maintain()
            meter.update { ($0.busySince, $0.secretProblem) = (nil, site?.sender.secretProblem) }
        }
    }
}
