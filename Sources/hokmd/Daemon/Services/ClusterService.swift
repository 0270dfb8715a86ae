import Gossip
import Logging
import ServiceLifecycle

/// Runs this node's membership in its cluster, and leaves the cluster when the node stops. It does
/// not close gossip: other services may still use it, so the caller closes it after all services
/// have ended.
struct ClusterService: Service {
    let gossip: GossipService
    let node: LocalNode
    let log: Logger
    /// Whether this node runs rooms. If it does, the rooms service reports when the node is ready;
    /// otherwise this service does.
    let hasRooms: Bool

    /// How long a stop waits for a view without this node. The rest of the stop time is for
    /// `GameService`, which stops earlier, and for the message that the node leaves.
    private static let drainTime = Duration.seconds(1)

    func run() async throws {
        let (gossip, hasRooms) = (gossip, hasRooms)
        let readiness = gossip.subscribe { update in
            guard !hasRooms, update.snapshot.view != nil, update.snapshot.own.state == .joining
            else { return }
            gossip.update { if $0.state == .joining { $0.state = .ready } }
        }
        let failure = await cancelWhenGracefulShutdown { await gossip.failures.first { _ in true } }
        readiness.cancel()
        if let failure { throw failure }
        guard !node.isReplaced else { return }
        let missing = await gossip.leave(drainTime: Self.drainTime)
        if missing.isEmpty {
            log.info("left")
        } else {
            log.warning("left", metadata: ["unacknowledged": "\(missing.joined(separator: ","))"])
        }
    }
}
