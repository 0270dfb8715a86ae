import Gossip
import Logging
import NIOCore
import ServiceLifecycle

/// Runs this node's membership in its cluster, and leaves the cluster when the node stops. It does
/// not close gossip: other services may still use it, so the caller closes it after all services
/// have ended.
struct ClusterService: Service {
    let gossip: GossipService
    let succession: Succession
    let log: Logger
    /// Whether this node has rooms or players. These announce it as ready when they have their links.
    let needsLinks: Bool
    /// The number of the view in the node's state directory at its start; nil for a new node.
    let storedView: UInt64?

    /// How long a stop waits for a view without this node. The rest of the stop time is for
    /// `GameService`, which stops earlier, and for the message that the node leaves.
    private static let drainTime = Duration.seconds(1)

    /// A stored view may be from before the migration. The members send the present one within a second.
    private static let newerViewAwaited = TimeAmount.seconds(5)

    func run() async throws {
        let gossip = gossip
        let needsLinks = needsLinks
        let readiness = gossip.subscribe { update in
            guard !needsLinks, update.snapshot.view != nil, update.snapshot.own.state == .joining
            else { return }
            gossip.update { if $0.state == .joining { $0.state = .ready } }
        }
        let refusal = gossip.subscribe { refuseIfUnmigrated($0.snapshot) }
        let failure = await cancelWhenGracefulShutdown { await gossip.failures.first { _ in true } }
        readiness.cancel()
        refusal.cancel()
        // The other nodes would otherwise wait for this one before they migrate.
        if case .notMigrated = failure { _ = await gossip.leave(drainTime: Self.drainTime) }
        if let failure { throw failure }
        guard !succession.isReplaced else { return }
        let missing = await gossip.leave(drainTime: Self.drainTime)
        if missing.isEmpty {
            log.info("left")
        } else {
            log.warning("left", metadata: ["unacknowledged": "\(missing.joined(separator: ","))"])
        }
    }

    private func refuseIfUnmigrated(_ snapshot: ClusterSnapshot) {
        // A new node has no link to such a member, and reports that itself.
        guard storedView != nil, snapshot.unmigratedMember != nil else { return }
        let delay = snapshot.view?.number == storedView ? Self.newerViewAwaited : .zero
        gossip.eventLoop.scheduleTask(in: delay) { [gossip] in
            guard let older = gossip.snapshot.unmigratedMember else { return }
            gossip.fail(.notMigrated(node: older.name, release: older.metadata.version))
        }
    }
}

extension ClusterSnapshot {
    /// A member of an earlier release that still uses the files which this node would have imported.
    ///
    /// A former member must not stay beside one: it could get the last votes, although its files are no
    /// longer written.
    fileprivate var unmigratedMember: ClusterMember? {
        guard view?.awaitsImport == true else { return nil }
        return participants.first { !$0.metadata.canLink }
    }
}
