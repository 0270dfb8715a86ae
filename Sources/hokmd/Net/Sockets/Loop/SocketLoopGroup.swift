public import Dispatch
public import NIOCore
internal import Synchronization

/// Several `SocketLoop`s that end together.
public final class SocketLoopGroup: EventLoopGroup {
    public let loops: [SocketLoop]
    private let turn = Atomic(0)

    public init(count: Int) {
        precondition(count > 0, "a group needs a loop")
        loops = (0..<count).map { _ in SocketLoop() }
    }

    public func next() -> any EventLoop {
        loops[turn.add(1, ordering: .relaxed).oldValue % loops.count]
    }

    public func makeIterator() -> EventLoopIterator { EventLoopIterator(loops) }

    public func shutdownGracefully(
        queue: DispatchQueue, _ callback: @escaping @Sendable ((any Error)?) -> Void
    ) {
        let running = DispatchGroup()
        for loop in loops {
            running.enter()
            loop.shutdownGracefully(queue: queue) { _ in running.leave() }
        }
        running.notify(queue: queue) { callback(nil) }
    }
}
