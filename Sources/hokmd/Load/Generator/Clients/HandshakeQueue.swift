internal import NIOCore

/// Limits the connections that one process opens at a time. With thousands, it would answer so
/// slowly that a balancer drops each handshake before its end.
final class HandshakeQueue {
    private var free = 500
    private var waiting = CircularBuffer<() -> Bool>()

    /// - Parameter start: returns whether it has begun a connection, for which `finish` must follow.
    func add(_ start: @escaping () -> Bool) {
        waiting.append(start)
        startNext()
    }

    func finish() {
        free += 1
        startNext()
    }

    private func startNext() {
        while free > 0, let start = waiting.popFirst() {
            if start() { free -= 1 }
        }
    }
}
