internal import Core

/// The pauses of a node's event loop under load. The events of links and players wait in the node's inbox meanwhile.
/// They are longer than in the product, so that they also stand for long turns.
struct SimulatedLoop {
    enum State {
        case waiting
        case pausing
        /// The loop handles what has arrived in its pause.
        case catchingUp
    }

    var state = State.waiting
    var pacer = TurnPacer()

    /// The end of the present period of the CPU quota, and the turns in it.
    private var periodEnd = Instant.origin
    private var turns = 0

    /// That of Linux.
    private static let quotaPeriod = Duration.milliseconds(100)

    init() {
        pacer.players = TurnPacer.playersMin
        pacer.interval = .milliseconds(5)
    }

    /// Returns the end of the pause after a turn, or nil for none. Each turn takes a twentieth of the
    /// quota beside the usual usage, and a loop that has used it up waits for the next period.
    mutating func pause(at now: Instant) -> Instant? {
        if periodEnd <= now {
            periodEnd = now + Self.quotaPeriod
            turns = 0
        }
        turns += 1
        let isThrottled = pacer.cpuPermille > 0 && pacer.cpuPermille + 50 * turns >= 1_000
        return isThrottled ? periodEnd : pacer.pause(at: now)
    }
}

extension SimulatedNode {
    /// The CPU usage that the node reports, in thousandths of its limit; 0 without a limit.
    package var cpuPermille: Int {
        get { loop.pacer.cpuPermille }
        set { loop.pacer.cpuPermille = newValue }
    }
}

extension World {
    mutating func endTurn(_ index: Int) {
        guard nodes[index].loop.state == .waiting, let end = nodes[index].loop.pause(at: now)
        else { return }
        nodes[index].loop.state = .pausing
        eventQueue.add(.turn(index), at: end)
    }

    mutating func beginTurn(_ index: Int) {
        let node = nodes[index]
        guard node.isUp, !node.inbox.isEmpty else {
            node.loop.state = .waiting
            return
        }
        node.loop.state = .catchingUp
        replay(exchange(&node.inbox, with: []))
        node.loop.state = .waiting
        endTurn(index)
    }
}
