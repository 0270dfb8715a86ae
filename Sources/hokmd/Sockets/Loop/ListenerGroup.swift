internal import NIOCore
internal import Synchronization

/// The listeners of one port on several event loops. It chooses the loop that serves a new connection.
///
/// The kernel spreads connections evenly. But each loop has wake-ups and links of its own, so the same players cost
/// less on one loop than on several (docs/decisions/event-loop.md).
package final class ListenerGroup: Sendable {
    /// An entry for each listener, by its number; nil while it attracts no connections.
    private let attracting = Mutex<[NIOLoopBound<SocketListener>?]>([])

    package init() {}

    /// Returns the number of a further listener.
    func add() -> Int {
        attracting.withLock {
            $0.append(nil)
            return $0.count - 1
        }
    }

    /// Records whether a listener attracts connections.
    ///
    /// - Returns: the first listener that does; nil if that is this one, or if there is none.
    func update(_ number: Int, attracting listener: NIOLoopBound<SocketListener>?)
        -> NIOLoopBound<SocketListener>?
    {
        attracting.withLock { all in
            all[number] = listener
            guard let first = all.firstIndex(where: { $0 != nil }), first != number else {
                return nil
            }
            return all[first]
        }
    }
}
