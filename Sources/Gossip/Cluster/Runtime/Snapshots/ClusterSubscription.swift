public import Core
public import Keys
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

/// The changes that one turn of the gossip event loop has made, as subscribers receive them.
public struct ClusterUpdate: Sendable {
    public let snapshot: ClusterSnapshot
    /// In the order in which they happened. Empty in the first update of a subscriber.
    public let events: [ClusterEvent]
    /// The keys that this node accepts.
    public let keyring: Keyring
}

/// A change in the cluster. Subscribers receive it together with the new snapshot.
public enum ClusterEvent: Sendable, Equatable {
    /// A member appeared (`was` nil), or its status, incarnation, address or metadata changed.
    case member(ClusterMember, was: MemberStatus?)
    /// A member that left or failed long ago was removed.
    case forgotten(NodeID)
    /// An operator or a scaler has declared that the node is gone. It need not be a member.
    case dismissed(NodeID)
    case installed(View)
    case majority(Bool)
    case isolated(Bool)
    /// A broadcast of another node. Each one is delivered once, in no particular order.
    case announcement([UInt8], from: NodeID)
}
