internal import NIOCore

/// Collects the links that must be flushed or closed at the end of the event loop's tick.
final class FlushQueue {
    private let eventLoop: any EventLoop
    private var waitingForFlush: [LinkConnection] = []
    private var flushing: [LinkConnection] = []
    private var waitingForEnd: [(LinkConnection, LinkEnding)] = []
    private var willFlush = false

    init(eventLoop: any EventLoop) { self.eventLoop = eventLoop }

    func flushLater(_ connection: LinkConnection) {
        waitingForFlush.append(connection)
        finishTickLater()
    }

    func finishLater(_ connection: LinkConnection, _ ending: LinkEnding) {
        waitingForEnd.append((connection, ending))
        finishTickLater()
    }

    private func finishTickLater() {
        guard !willFlush else { return }
        willFlush = true
        eventLoop.assumeIsolated().execute { self.finishTick() }
    }

    private func finishTick() {
        willFlush = false
        // The two lists are swapped, so that both keep their memory and a link that is added during
        // a flush waits for the next tick.
        swap(&waitingForFlush, &flushing)
        for connection in flushing { connection.flush() }
        flushing.removeAll(keepingCapacity: true)
        let ends = waitingForEnd
        waitingForEnd.removeAll()
        for (connection, ending) in ends { connection.finish(ending) }
    }
}
