package import NIOCore
internal import Synchronization

/// The event loops of this node. Health checks and the service manager's watchdog check with them
/// that no loop is blocked.
package final class LiveLoops: Sendable {
    private struct Entry {
        let loop: any EventLoop
        let heartbeat: RepeatedTask
        var ranAt = NIODeadline.now()
    }

    private static let heartbeatInterval = TimeAmount.seconds(1)
    /// A loop hangs if it has run no heartbeat for this long. Load delays a turn by far less.
    private static let silenceMax = TimeAmount.seconds(5)

    private let all = Mutex<[ObjectIdentifier: Entry]>([:])

    package func add(_ group: some EventLoopGroup) {
        for loop in group.makeIterator() {
            let id = ObjectIdentifier(loop)
            let heartbeat = loop.scheduleRepeatedTask(
                initialDelay: Self.heartbeatInterval, delay: Self.heartbeatInterval
            ) { _ in self.all.withLock { $0[id]?.ranAt = .now() } }
            all.withLock { $0[id] = Entry(loop: loop, heartbeat: heartbeat) }
        }
    }

    /// Must be called before the loops shut down.
    package func remove(_ group: some EventLoopGroup) {
        for loop in group.makeIterator() {
            all.withLock { $0.removeValue(forKey: ObjectIdentifier(loop)) }?.heartbeat.cancel()
        }
    }

    /// The text for a health check if a loop hangs; nil if all loops run.
    package var hangReason: String? {
        let oldest = all.withLock { $0.values.lazy.map(\.ranAt).min() }
        guard let silence = oldest.map({ NIODeadline.now() - $0 }), silence > Self.silenceMax else {
            return nil
        }
        return "an event loop has not run for \(silence.nanoseconds / 1_000_000_000) s"
    }

    /// Completes on `loop` once each event loop has run a task. It never completes while one of
    /// them is blocked.
    package func probe(on loop: any EventLoop) -> EventLoopFuture<Void> {
        let turns = all.withLock { all in all.values.map { $0.loop.submit {} } }
        return EventLoopFuture.andAllComplete(turns, on: loop)
    }
}
