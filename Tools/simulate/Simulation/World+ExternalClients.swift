internal import Core
internal import Gossip

// Delivers the data of connections from outside the cluster.
extension World {
    mutating func wakeOutside() {
        guard outsideAt == now else { return }
        outsideAt = .never
        act(externalClients?.wake(now: now) ?? [])
    }

    /// Carries out effects of the players. Also called to start them.
    package mutating func act(_ effects: [ClientEffect]) {
        for effect in effects {
            switch effect {
            case .connect(let id, let node): connect(id, to: node)
            case .send(let id, let bytes): transmit(.bytes(bytes), to: id, byteCount: bytes.count)
            case .close(let id):
                transmit(.closed, to: id, byteCount: 0)
                sockets[id]?.isOpenOutside = false
            }
        }
        checkClients()
        let deadline = externalClients?.nextDeadline ?? .never
        guard deadline != .never, max(now, deadline) < outsideAt else { return }
        outsideAt = max(now, deadline)
        eventQueue.add(.socket(.wake), at: outsideAt)
    }

    /// Describes the first problem in gossip, in the views or outside the cluster; nil if there is
    /// none.
    package var remainingProblem: String? {
        disagreement ?? externalClients?.remainingProblem(in: self)
    }

    /// The same, except that the weights may still change in steps.
    var problemBesideWeights: String? {
        disagreementBesideWeights ?? externalClients?.remainingProblem(in: self)
    }

    /// Ends the run if the last step violated an invariant outside the cluster.
    mutating func checkClients() {
        if let fault = externalClients?.fault { fail(fault) }
    }

    private mutating func connect(_ id: SocketID, to index: Int) {
        let delay = network.connecting()
        guard index < nodes.count, nodes[index].isAlive else {
            eventQueue.add(.socket(.closedOutside(id, code: nil)), at: now.advanced(by: delay))
            return
        }
        let at = now.advanced(by: delay)
        sockets[id] = ClientSocket(node: index, startNumber: nodes[index].startNumber, at: at)
        eventQueue.add(.socket(.arrive(id)), at: at)
    }

    private mutating func transmit(_ input: SocketInput, to id: SocketID, byteCount: Int) {
        guard let socket = sockets[id], socket.isOpenOutside else { return }
        let at = max(socket.lastToNode, now.advanced(by: network.streaming(byteCount)))
        sockets[id]?.lastToNode = at
        guard !isTooLate(at, on: id) else { return }
        eventQueue.add(.socket(.toNode(id, input)), at: at)
    }

    mutating func sendOutside(_ bytes: [UInt8], on id: SocketID) {
        guard let socket = sockets[id], socket.isOpenInside else { return }
        let at = max(socket.lastToOutside, now.advanced(by: network.streaming(bytes.count)))
        sockets[id]?.lastToOutside = at
        guard !isTooLate(at, on: id) else { return }
        eventQueue.add(.socket(.toOutside(id, bytes)), at: at)
    }

    /// Whether bytes were lost so often that both sides have given up the connection. If so,
    /// schedules its end.
    private mutating func isTooLate(_ at: Instant, on id: SocketID) -> Bool {
        guard now.duration(to: at) > Self.clientTimeout else { return false }
        let end = now.advanced(by: Self.clientTimeout)
        // The order matters: the node's event removes the socket's state, so it must be the last.
        eventQueue.add(.socket(.tornOutside(id)), at: end)
        eventQueue.add(.socket(.toNode(id, .closed)), at: end)
        return true
    }

    /// How long players' programs and the gateways' pings wait for an answer.
    private static let clientTimeout = Duration.seconds(20)

    mutating func closeOutside(_ id: SocketID, code: UInt16?) {
        guard let socket = sockets[id], socket.isOpenInside else { return }
        sockets[id]?.isOpenInside = false
        let at = isEndNoticed(on: socket, after: network.streaming(0))
        eventQueue.add(.socket(.closedOutside(id, code: code)), at: at)
    }

    /// When the outer side notices the end of a connection: after all bytes that were sent before,
    /// but not later than its own timeout.
    private func isEndNoticed(on socket: ClientSocket, after wait: Duration) -> Instant {
        min(
            max(socket.lastToOutside, now.advanced(by: wait)),
            now.advanced(by: Self.clientTimeout))
    }

    /// Closes the sockets of a node that has stopped.
    mutating func endOutside(_ index: Int, isMachineUp: Bool) {
        guard let externalClients else { return }
        for (id, socket) in sockets.sorted(by: { $0.key.number < $1.key.number })
        where socket.node == index && socket.isOpenInside {
            sockets[id]?.isOpenInside = false
            let wait = isMachineUp ? network.streaming(0) : linkTimeout
            eventQueue.add(
                .socket(.closedOutside(id, code: nil)), at: isEndNoticed(on: socket, after: wait))
        }
        externalClients.ended(node: index, now: now)
    }

    mutating func handle(_ step: SocketStep) {
        switch step {
        case .wake: wakeOutside()
        case .arrive(let id):
            guard let socket = sockets[id] else { return }
            guard !isPast(socket.node, socket.startNumber) else {
                sockets[id]?.isOpenInside = false
                return handle(.closedOutside(id, code: nil))
            }
            receive(
                .socket(step), at: socket.node, startNumber: socket.startNumber, byteCount: 0,
                isForActorsOnly: true
            ) {
                world, _ in
                let at = world.now.advanced(by: world.network.streaming(0))
                world.sockets[id]?.lastToOutside = at
                world.eventQueue.add(.socket(.opened(id)), at: at)
                world.sendToActors(socket.node, .socket(id, .opened))
            }
        case .toNode(let id, let input):
            guard let socket = sockets[id], socket.isOpenInside else {
                if input == .closed { sockets[id] = nil }
                return
            }
            receive(
                .socket(step), at: socket.node, startNumber: socket.startNumber, byteCount: 0,
                isForActorsOnly: true
            ) {
                world, _ in
                if input == .closed { world.sockets[id] = nil }
                world.sendToActors(socket.node, .socket(id, input))
            }
        case .opened(let id):
            guard let externalClients, sockets[id]?.isOpenOutside == true else { return }
            act(externalClients.opened(id, now: now))
        case .toOutside(let id, let bytes):
            guard let externalClients, sockets[id]?.isOpenOutside == true else { return }
            act(externalClients.received(bytes, on: id, now: now))
        case .tornOutside(let id):
            guard let externalClients, sockets[id]?.isOpenOutside == true else { return }
            sockets[id]?.isOpenOutside = false
            act(externalClients.closed(id, code: nil, now: now))
        case .closedOutside(let id, let code):
            guard let externalClients else { return }
            let wasOpen = sockets[id]?.isOpenOutside ?? true
            sockets[id] = nil
            if wasOpen { act(externalClients.closed(id, code: code, now: now)) }
        }
    }
}
