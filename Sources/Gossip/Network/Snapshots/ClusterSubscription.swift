internal import NIOCore
internal import Synchronization

/// A subscription to cluster updates. After `cancel` has run on the subscriber's event loop, no
/// more updates are delivered.
public final class ClusterSubscription: Sendable {
    private let isCancelled = Atomic(false)
    let eventLoop: any EventLoop
    private let body: @Sendable (ClusterUpdate) -> Void

    init(on eventLoop: any EventLoop, _ body: @escaping @Sendable (ClusterUpdate) -> Void) {
        self.eventLoop = eventLoop
        self.body = body
    }

    public func cancel() { isCancelled.store(true, ordering: .releasing) }

    var isOver: Bool { isCancelled.load(ordering: .acquiring) }

    /// Delivers updates on the subscriber's event loop, in the order of the calls.
    func deliver(_ update: ClusterUpdate) {
        eventLoop.execute { if !self.isOver { self.body(update) } }
    }
}
