internal import Core
internal import Gossip
internal import Link
internal import Monitoring
internal import NIOCore
internal import Platform
internal import ServiceLifecycle
internal import Synchronization

/// Reports this node's state to the service manager. It sends the watchdog's heartbeat only after
/// all event loops have run a task, so the heartbeats stop when one of them is blocked.
final class Supervisor: Service {
    let manager: ServiceManager
    private let game: RunningGame
    private let loops: LiveLoops
    private let reports: ReportStore
    private let gossip: GossipService
    private let mode: String
    private let state: Mutex<State>
    private let isOver = Atomic(false)

    private struct State {
        var machine: Supervision
        /// The manager accepts messages only from the service's main process.
        var isMain: Bool
        /// Messages that did not fit in the manager's queue, in order. The next tick sends them
        /// again.
        var unsent: [String] = []
    }

    /// The largest number of unsent messages. Further ones are dropped, so that a manager that has
    /// stopped reading can't exhaust the memory.
    private static let unsentMax = 64

    init(
        manager: ServiceManager, game: RunningGame, loops: LiveLoops, reports: ReportStore,
        gossip: GossipService, mode: String,
        isMain: Bool = true
    ) {
        self.manager = manager
        self.game = game
        self.loops = loops
        self.reports = reports
        self.gossip = gossip
        self.mode = mode
        state = Mutex(
            State(
                machine: Supervision(watchdog: manager.watchdog, now: SystemClock.monotonic),
                isMain: isMain))
    }

    func run() async throws {
        gossip.eventLoop.execute { self.tick() }
        try? await gracefulShutdown()
        isOver.store(true, ordering: .relaxed)
    }

    func reloading() {
        perform { $0.reloading(microseconds: SystemClock.monotonic.nanoseconds / 1_000) }
    }

    func reloaded() { perform { $0.reloaded() } }

    func stopping() { perform { $0.stopping() } }

    /// Sends the messages that have waited until the old process named this one as the main process.
    func becomeMain() {
        state.withLock { $0.isMain = true }
        perform { _ in [] }
    }

    /// Names another main process, and sends nothing after that.
    func resign(for newProcess: CInt) async {
        state.withLock { $0.isMain = false }
        while !manager.send("MAINPID=\(newProcess)") { await HandoverThread.pause() }
    }

    private func tick() {
        guard !isOver.load(ordering: .relaxed) else { return }
        let condition = condition
        perform { $0.tick(condition, now: SystemClock.monotonic) }
        let interval = state.withLock { $0.machine.interval }
        gossip.eventLoop.scheduleTask(in: TimeAmount(interval)) { self.tick() }
    }

    private func perform(_ step: (inout Supervision) -> [Supervision.Effect]) {
        let mustProbe = state.withLock { state in
            let effects = step(&state.machine)
            for case .notify(let text) in effects where state.unsent.count < Self.unsentMax {
                state.unsent.append(text)
            }
            let sent = state.isMain ? state.unsent.prefix { manager.send($0) }.count : 0
            state.unsent.removeFirst(sent)
            return effects.contains(.probe)
        }
        guard mustProbe else { return }
        loops.probe(on: gossip.eventLoop).whenComplete { _ in
            self.perform { $0.probeCompleted() }
        }
    }

    private var condition: Supervision.Condition {
        let snapshot = gossip.snapshot
        let isRunning = if case .starting = game.phase { false } else { true }
        var summary = "\(mode) \(snapshot.own.name) is ready"
        if let load = reports.load(of: snapshot.own.id) {
            summary += "; rooms \(load.rooms), players \(load.players)"
        }
        summary += "; nodes \(snapshot.present.count) of \(snapshot.members.count)"
        if let view = snapshot.view { summary += ", view \(view.number)" }
        if !snapshot.seesMajority { summary += ", no quorum" }
        if !snapshot.hasServers { summary += ", no server" }
        return Supervision.Condition(
            isRunning: isRunning, detachedReason: snapshot.detachedReason, summary: summary)
    }

}
