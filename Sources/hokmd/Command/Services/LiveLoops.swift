import NIOCore
import Synchronization

/// The event loops of this node. The service manager's watchdog checks with them that no loop is
/// blocked.
final class LiveLoops: Sendable {
    private let all = Mutex<[ObjectIdentifier: any EventLoop]>([:])

    func add(_ group: some EventLoopGroup) {
        all.withLock { all in
            for loop in group.makeIterator() { all[ObjectIdentifier(loop)] = loop }
        }
    }

    /// Must be called before the loops shut down.
    func remove(_ group: some EventLoopGroup) {
        all.withLock { all in
            for loop in group.makeIterator() { all[ObjectIdentifier(loop)] = nil }
        }
    }

    /// Completes on `loop` once each event loop has run a task. It never completes while one of
    /// them is blocked.
    func probe(on loop: any EventLoop) -> EventLoopFuture<Void> {
        let turns = all.withLock { all in all.values.map { $0.submit {} } }
        return EventLoopFuture.andAllComplete(turns, on: loop)
    }
}
