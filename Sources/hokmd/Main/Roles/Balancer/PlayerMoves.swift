internal import Gateway
internal import Gossip
internal import Logging
internal import Synchronization

/// Decides when a node asks its players to move: once it drains and another balancer is ready, and after a handover.
/// A stop begins with a drain.
final class PlayerMoves: Sendable {
    private enum State {
        case serving(ClusterSubscription?)
        case moving(Task<Void, Never>)
        case closed
    }

    private let listener: PlayerListener
    private let time: Duration
    private let log: Logger
    private let state = Mutex(State.serving(nil))

    init(_ listener: PlayerListener, within time: Duration, gossip: GossipService, log: Logger) {
        self.listener = listener
        self.time = time
        self.log = log
        let subscription = gossip.subscribe { [weak self] update in
            if update.snapshot.own.state == .draining { self?.begin(ifPossibleIn: update.snapshot) }
        }
        state.withLock { if case .serving = $0 { $0 = .serving(subscription) } }
    }

    var hasBegun: Bool { task != nil }

    private var task: Task<Void, Never>? {
        state.withLock { if case .moving(let task) = $0 { task } else { nil } }
    }

    func begin(ifPossibleIn snapshot: ClusterSnapshot) {
        if snapshot.participants.contains(where: { $0.id != snapshot.own.id && $0.takesPlayers }) {
            begin()
        }
    }

    /// Closes the player port, and asks the players to move. Only the first call has an effect.
    func begin() {
        state.withLock { state in
            guard case .serving(let subscription) = state else { return }
            subscription?.cancel()
            let count = listener.connections
            log.info("moving players", metadata: ["connections": "\(count)"])
            state = .moving(Task { await listener.closeAll(.moving(count, within: time)) })
        }
    }

    /// Returns when all players have gone, or at once if they were not asked to move.
    func finish() async { await task?.value }

    /// Prevents a later beginning, because the gateway ends.
    func close() { state.withLock { if case .serving = $0 { $0 = .closed } } }
}

extension ClusterMember {
    /// Whether the players of another node can move to this one.
    var takesPlayers: Bool { metadata.facesPlayers && state == .ready }
}
