internal import Glibc
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import Platform

/// Writes to disk on a thread that may block, one job after the other, and reports the results on
/// the event loop. A waiting job is dropped when a newer job of the same kind arrives.
///
/// If the process lacks file descriptors or memory, the queue repeats the job until it succeeds. If
/// it reported the error instead, a voter would lose its vote until the next restart, although the
/// shortage may end with the current load a minute later.
final class DiskQueue {
    /// The file that a job writes.
    enum Kind { case promises, instance, peers, keys }

    private static let pause = TimeAmount.milliseconds(100)

    /// A write, and the callback that receives its result.
    private struct Job {
        let kind: Kind
        let work: @Sendable () throws -> Void
        let report: ((any Error)?) -> Void
    }

    private let eventLoop: any EventLoop
    private let pool: NIOThreadPool
    private let log: Logger
    private var waiting: [Job] = []
    private var isBusy = false
    private var isOutOfResources = false
    /// Set by `finish`.
    private var finished: EventLoopPromise<Void>?
    /// Whether jobs wait, because the node's files belong to another process.
    var isHeld = false { didSet { next() } }

    init(eventLoop: any EventLoop, pool: NIOThreadPool, log: Logger) {
        self.eventLoop = eventLoop
        self.pool = pool
        self.log = log
    }

    func write(
        _ kind: Kind, _ work: @escaping @Sendable () throws -> Void,
        report: @escaping ((any Error)?) -> Void
    ) {
        waiting.removeAll { $0.kind == kind }
        waiting.append(Job(kind: kind, work: work, report: report))
        next()
    }

    /// Completes when no job is left, so that the pool can end. Jobs that are held are dropped, and
    /// a job that lacks resources is no longer repeated.
    func finish() -> EventLoopFuture<Void> {
        let promise = finished ?? eventLoop.makePromise()
        finished = promise
        next()
        return promise.futureResult
    }

    private func next() {
        guard !isBusy else { return }
        guard !isHeld, !waiting.isEmpty else {
            finished?.succeed()
            return
        }
        // A vote waits for the promises. The other files are less urgent.
        let index = waiting.firstIndex { $0.kind == .promises } ?? 0
        let job = waiting.remove(at: index)
        isBusy = true
        pool.runIfActive(eventLoop: eventLoop, job.work).assumeIsolated().whenComplete { result in
            if case .failure(let error as SystemError) = result, error.isTransient,
                self.finished == nil
            {
                return self.postpone(job, error)
            }
            self.isOutOfResources = false
            self.isBusy = false
            switch result {
            case .success: job.report(nil)
            case .failure(let error): job.report(error)
            }
            self.next()
        }
    }

    /// Repeats the job after a pause. The other jobs wait too, since they would fail for the same
    /// reason.
    private func postpone(_ job: Job, _ error: SystemError) {
        if !isOutOfResources {
            log.warning("state waits for files", metadata: ["reason": "\(error)"])
        }
        isOutOfResources = true
        if !waiting.contains(where: { $0.kind == job.kind }) { waiting.insert(job, at: 0) }
        eventLoop.assumeIsolated().scheduleTask(in: Self.pause) {
            self.isBusy = false
            self.next()
        }
    }
}

extension SystemError {
    /// Whether the process lacks a resource that will become available again. The disk itself works
    /// in this case.
    fileprivate var isTransient: Bool { [EMFILE, ENFILE, ENOMEM].contains(number) }
}
