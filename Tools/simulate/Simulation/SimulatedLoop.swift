internal import Core

/// The pauses of a node's event loop under load. The events of links and players wait in the node's inbox meanwhile.
struct SimulatedLoop {
    enum State {
        case waiting
        case pausing
        /// The loop handles what has arrived in its pause.
        case catchingUp
    }

    var state = State.waiting
    var pacer = TurnPacer()

    init() { pacer.players = TurnPacer.playersMin }
}

extension World {
    mutating func endTurn(_ index: Int) {
        guard nodes[index].loop.state == .waiting, let end = nodes[index].loop.pacer.pause(at: now)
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
