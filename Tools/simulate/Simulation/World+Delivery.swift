internal import Core
internal import Gossip

// Delivers the datagrams and streams of gossip between nodes.
extension World {
    mutating func send(_ bytes: [UInt8], from index: Int, to target: Address) {
        var target = target
        if bug == .strayAddress, random.chance(0.01) { target = Adversary.victim(99) }
        let receiver = node(at: target)
        let copies = bug == .answerTwice ? 2 : 1
        for _ in 0..<copies {
            fail(
                trafficCheck.sent(
                    bytes.count, by: index, to: target, isNode: receiver != nil, isStream: false))
        }
        guard !nodes[index].cannotSend else {
            nodes[index].swim.sendFailed(to: target, now: local(index))
            return
        }
        let source = nodes[index].address
        if network.conditions.replay > 0 {
            adversary.record(
                Adversary.Packet(bytes: bytes, from: source, to: target), using: &random)
            if random.chance(network.conditions.replay) {
                let wait = random.duration(in: .zero...(.seconds(5)))
                eventQueue.add(.inject, at: now.advanced(by: wait))
            }
        }
        guard let receiver else { return }
        let flights = network.flights(from: index, to: receiver)
        if let delay = flights.0 { transmit(bytes, from: source, to: target, for: delay) }
        if let delay = flights.1 { transmit(bytes, from: source, to: target, for: delay) }
    }

    private mutating func transmit(
        _ bytes: [UInt8], from source: Address, to target: Address, for delay: Duration
    ) {
        var bytes = bytes
        network.damage(&bytes)
        eventQueue.add(.datagram(bytes, from: source, to: target), at: now.advanced(by: delay))
    }

    mutating func arrive(_ bytes: [UInt8], from source: Address, to target: Address) {
        guard let index = node(at: target) else { return }
        let startNumber = nodes[index].startNumber
        receive(
            .datagram(bytes, from: source, to: target), at: index, startNumber: startNumber,
            byteCount: bytes.count
        ) { world, now in
            if world.node(at: source) == nil {
                world.trafficCheck.received(bytes.count, at: index, from: source)
            }
            let before = world.meter?.now ?? 0
            world.nodes[index].swim.receive(bytes.span.bytes, from: source, now: now)
            world.meter?.record(.receive, since: before)
        }
    }

    mutating func inject() {
        let addresses = nodes.indices.filter { nodes[$0].isAlive }.map { nodes[$0].address }
        guard let packet = adversary.inject(at: addresses, using: &random) else { return }
        trace.log(now, "attack \(packet.bytes.count) B \(packet.from) → \(packet.to)")
        // A cookie proves that its address receives packets, also if an attacker receives them there.
        if let address = packet.intercepted { trafficCheck.knows(address) }
        arrive(packet.bytes, from: packet.from, to: packet.to)
    }

    // MARK: Streams

    mutating func sendRequest(
        _ bytes: [UInt8], id: UInt32, from index: Int, to target: Address, timeout: Duration
    ) {
        fail(
            trafficCheck.sent(
                bytes.count, by: index, to: target, isNode: node(at: target) != nil, isStream: true)
        )
        let startNumber = nodes[index].startNumber
        // Any earlier result ends the request. This event is then ignored.
        eventQueue.add(
            .requestFailed(id: id, isRefused: false, index, startNumber: startNumber),
            at: now.advanced(by: timeout))
        guard !nodes[index].cannotSend, let receiver = node(at: target),
            !network.isBlocked(index, receiver), !network.isBlocked(receiver, index)
        else { return }
        let connected = network.connecting(over: network.distance(index, receiver))
        if case .down(let isMachineUp) = nodes[receiver].state {
            guard isMachineUp else { return }
            eventQueue.add(
                .requestFailed(id: id, isRefused: true, index, startNumber: startNumber),
                at: now.advanced(by: connected))
            return
        }
        if network.resetsStream() {
            eventQueue.add(
                .requestFailed(id: id, isRefused: false, index, startNumber: startNumber),
                at: now.advanced(by: connected))
            return
        }
        let flight = network.streaming(bytes.count, over: network.distance(index, receiver))
        // The sender stops waiting for the connection at its timeout, and the receiver stops
        // waiting for the request.
        guard connected <= timeout, flight <= GossipLimits.answerTimeMax else { return }
        eventQueue.add(
            .request(bytes, id: id, from: index, startNumber: startNumber, to: target),
            at: now.advanced(by: connected + flight))
    }

    mutating func arriveRequest(
        _ bytes: [UInt8], id: UInt32, from index: Int, startNumber: Int, to target: Address
    ) {
        guard let receiver = node(at: target) else { return }
        guard nodes[receiver].isAlive else {
            // The node stopped after the connection was established.
            eventQueue.add(
                .requestFailed(id: id, isRefused: false, index, startNumber: startNumber),
                at: now.advanced(by: .milliseconds(1)))
            return
        }
        guard !network.isBlocked(index, receiver), !network.isBlocked(receiver, index) else {
            return
        }
        let source = nodes[index].address
        receive(
            .request(bytes, id: id, from: index, startNumber: startNumber, to: target),
            at: receiver,
            startNumber: nodes[receiver].startNumber, byteCount: 0
        ) { world, now in
            var reply: [UInt8] = []
            let isAnswered = world.nodes[receiver].swim.receive(
                request: bytes.span.bytes, from: source, now: now, into: &reply)
            world.answer(
                isAnswered ? reply : nil, id: id, from: receiver, to: index,
                startNumber: startNumber)
        }
    }

    private mutating func answer(
        _ reply: [UInt8]?, id: UInt32, from receiver: Int, to index: Int, startNumber: Int
    ) {
        guard let reply, !network.resetsStream() else {
            eventQueue.add(
                .requestFailed(id: id, isRefused: false, index, startNumber: startNumber),
                at: now.advanced(by: network.streaming(0, over: network.distance(index, receiver))))
            return
        }
        fail(
            reply.count <= GossipLimits.frameBytesMax
                ? nil : (.bounds, "node \(receiver) answers \(reply.count) bytes"))
        eventQueue.add(
            .reply(reply, id: id, to: index, startNumber: startNumber),
            at: now.advanced(
                by: network.streaming(reply.count, over: network.distance(index, receiver))))
    }
}
