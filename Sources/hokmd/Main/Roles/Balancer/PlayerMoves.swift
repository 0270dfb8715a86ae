internal import Gateway
internal import Gossip
internal import Logging
internal import NodeAdmin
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
    private let patience: Duration
    private let log: Logger
    private let state = Mutex(State.serving(nil))
    private let waited = Mutex(Duration.zero)

    init(_ listener: PlayerListener, patience: Duration, gossip: GossipService, log: Logger) {
        self.listener = listener
        self.patience = patience
        self.log = log
        let subscription = gossip.subscribe { [weak self] update in
            if update.snapshot.own.state == .draining { self?.begin(ifPossibleIn: update.snapshot) }
        }
        state.withLock { if case .serving = $0 { $0 = .serving(subscription) } }
    }

    /// The part of the stop's time that `finish` has used.
    var waitedFor: Duration { waited.withLock { $0 } }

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
            state = .moving(Task { await listener.closeAll(.moving(count, patience: patience)) })
        }
    }

    /// Returns when all players have gone, or at once if they were not asked to move.
    func finish() async {
        let time = await ContinuousClock().measure { await task?.value }
        waited.withLock { $0 = time }
    }

    /// Prevents a later beginning, because the gateway ends.
    func close() { state.withLock { if case .serving = $0 { $0 = .closed } } }
}
