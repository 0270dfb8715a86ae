internal import Core
internal import Gossip

// Runs the actors, and the links between actors of different nodes.
extension World {
    /// Replaces the product's `Envelope`. No message of the view machine begins with it.
    static let actorEnvelope = [UInt8](repeating: 0xFF, count: 9)

    mutating func sendToActors(_ index: Int, _ input: ActorInput) {
        for actor in nodes[index].actors.indices { sendToActor(index, actor, input) }
    }

    private mutating func announce(at index: Int, _ change: (inout Metadata) -> Void) {
        hasActorChanges = true
        var metadata = nodes[index].swim.own.metadata
        change(&metadata)
        nodes[index].swim.update(metadata, now: local(index))
    }

    mutating func sendToActor(_ index: Int, _ actor: Int, _ input: ActorInput) {
        // The actors of a node end before its gossip.
        guard actor < nodes[index].actors.count else { return }
        let end = LinkEnd(node: index, startNumber: nodes[index].startNumber, actor: actor)
        for effect in nodes[index].handle(input, actor: actor, now: local(index)) {
            switch effect {
            case .open(let target): open(end, to: target)
            case .send(let link, let bytes): send(bytes, over: link, from: end)
            case .close(let link): close(link, from: end)
            case .ready:
                hasActorChanges = true
                becomeReady(index)
            case .announce(let state, let capacity):
                hasActorChanges = true
                var metadata = nodes[index].swim.own.metadata
                guard metadata.state != .draining else { break }
                metadata.state = state
                metadata.capacity = capacity
                nodes[index].swim.update(metadata, now: local(index))
            case .rampSteps(let steps):
                announce(at: index) { $0.rampSteps = steps }
            case .report(let links):
                guard announcesBrokenLinks else { break }
                announce(at: index) { $0.brokenLinks = links }
            case .confirmAlive(let id):
                hasActorChanges = true
                sendToViews(index, .confirmAlive(id))
            case .probe(let id):
                hasActorChanges = true
                nodes[index].swim.hint(id, now: local(index))
            case .newerView(let number, let id):
                hasActorChanges = true
                sendToViews(index, .newer(number, at: id))
            case .orderDrain(let id, let instance):
                hasActorChanges = true
                announceDrain(of: id, instance: instance, at: index)
            case .reportEnded(let ids):
                hasActorChanges = true
                for subject in ids.compactMap({ indexOf[$0] }) {
                    trace.log(now, "the scaler of n\(index) reports the end of n\(subject)")
                    nodes[subject].wasDismissed = true
                }
                sendToViews(index, .ended(ids))
                sendToActors(index, .ended(ids))
            case .requestReplicas(let request):
                hasActorChanges = true
                sendToViews(index, .replicas(request))
            case .requestCordons(let request):
                hasActorChanges = true
                sendToViews(index, .cordon(request))
            case .requestConfiguration(let request):
                hasActorChanges = true
                sendToViews(index, .configure(request))
            case .configurationRevision(let revision):
                announce(at: index) { $0.configurationRevision = revision }
            case .direct(let bytes, let target):
                hasActorChanges = true
                nodes[index].send(Self.actorEnvelope + bytes, to: target, now: local(index))
            case .sendOutside(let socket, let bytes): sendOutside(bytes, on: socket)
            case .closeOutside(let socket, let code): closeOutside(socket, code: code)
            }
        }
        checkClients()
    }

    private mutating func becomeReady(_ index: Int) {
        var metadata = nodes[index].swim.own.metadata
        guard nodes[index].lifecycle == .staying, metadata.state == .joining else { return }
        metadata.state = .ready
        nodes[index].swim.update(metadata, now: local(index))
    }

    // MARK: Links without traffic

    /// Interrupts the network, and schedules a check of the links that this affects.
    package mutating func cut(_ partition: Partition) -> Int {
        lookForSilence()
        return network.cut(partition)
    }

    mutating func lookForSilence() {
        guard linksArePinged else { return }
        eventQueue.add(.silence, at: now.advanced(by: linkTimeout))
    }

    /// Closes the links between nodes that can't reach each other, and the links of paused nodes.
    mutating func breakSilent() {
        for id in links.ids {
            guard let link = links[id] else { continue }
            let one = link.ends[0].node
            let other = link.ends[1].node
            let isCut = network.blocksLink(from: one, to: other)
            guard isCut || nodes[one].state == .paused || nodes[other].state == .paused else {
                continue
            }
            for side in 0...1 {
                let wait = closingDelay()
                eventQueue.add(.link(.closed(id, side: side)), at: now.advanced(by: wait))
            }
        }
    }

    /// Breaks a random link. Frames in transit are lost. Returns false if there is no link.
    package mutating func breakRandomLink() -> Bool {
        guard let id = links.ids.randomElement(using: &random) else { return false }
        for side in 0...1 { eventQueue.add(.link(.closed(id, side: side)), at: now) }
        return true
    }

    mutating func breakLinks(of index: Int, isMachineUp: Bool) {
        for id in links.ids(of: index) {
            guard let link = links[id], let side = link.side(of: index) else { continue }
            links.close(id, side: side)
            let other = link.ends[1 - side].node
            // A machine that is down sends nothing, so the other nodes notice only after a timeout.
            let isNotified = isMachineUp && !network.isBlocked(index, other)
            let wait =
                isNotified
                ? closingDelay(over: network.distance(index, other)) : linkTimeout
            eventQueue.add(
                .link(.closed(id, side: 1 - side)),
                at: max(link.lastArrival[1 - side], now.advanced(by: wait)))
        }
    }

    /// When the other side notices a link's end. If the notice is lost repeatedly, its pings time out first.
    private mutating func closingDelay(over distance: Duration = .zero) -> Duration {
        let delay = network.streaming(0, over: distance)
        return linksArePinged ? min(delay, linkTimeout) : delay
    }

    private mutating func open(_ end: LinkEnd, to id: NodeID) {
        guard let target = indexOf[id], target != end.node else { return }
        let isCut =
            network.blocksLink(from: end.node, to: target)
            || nodes[end.node].cannotSend || nodes[target].state == .down(isMachineUp: false)
        let isRefused = nodes[target].state == .down(isMachineUp: true)
        let delay =
            isCut ? .seconds(2) : network.connecting(over: network.distance(end.node, target))
        let step: LinkStep =
            isCut || isRefused
            ? .openFailed(end, target: target, isRefused: isRefused && !isCut)
            : .arrive(opener: end, target: target)
        eventQueue.add(.link(step), at: now.advanced(by: delay))
    }

    private mutating func send(_ bytes: [UInt8], over id: WorldLinkID, from end: LinkEnd) {
        guard let (link, side) = links.open(id, for: end) else { return }
        let isFirst = link.stalled[side].isEmpty
        guard !isFirst || network.isBlocked(end.node, link.ends[1 - side].node) else {
            transmit(bytes, over: id, from: side)
            return
        }
        link.stalled[side].append(bytes)
        if isFirst {
            link.stalledSince[side] = now
            eventQueue.add(.link(.retry(id, side: side)), at: now.advanced(by: Links.retry))
        }
    }

    private mutating func transmit(_ bytes: [UInt8], over id: WorldLinkID, from side: Int) {
        guard let link = links[id] else { return }
        let distance = network.distance(link.ends[0].node, link.ends[1].node)
        let at = max(
            link.lastArrival[1 - side],
            now.advanced(by: network.streaming(bytes.count, over: distance)))
        link.lastArrival[1 - side] = at
        guard !linksArePinged || now.duration(to: at) <= linkTimeout else {
            // The link's pings wait behind bytes that are lost repeatedly, so both sides time out.
            let silent = now.advanced(by: linkTimeout)
            for end in 0...1 { eventQueue.add(.link(.closed(id, side: end)), at: silent) }
            return
        }
        eventQueue.add(.link(.frame(id, side: 1 - side, bytes)), at: at)
    }

    private mutating func close(_ id: WorldLinkID, from end: LinkEnd) {
        guard let (link, side) = links.open(id, for: end) else { return }
        links.close(id, side: side)
        let distance = network.distance(link.ends[0].node, link.ends[1].node)
        let wait = closingDelay(over: distance)
        eventQueue.add(
            .link(.closed(id, side: 1 - side)),
            at: max(link.lastArrival[1 - side], now.advanced(by: wait)))
    }

    mutating func handle(_ step: LinkStep) {
        switch step {
        case .arrive(let opener, let target): arrive(step, opener, target)
        case .openFailed(let opener, let target, let isRefused):
            let id = nodes[target].id
            deliver(step, at: opener) { world in
                if isRefused, !world.actorsRequestProbes {
                    world.nodes[opener.node].swim.hint(id, now: world.local(opener.node))
                }
                world.sendToActor(
                    opener.node, opener.actor, .openFailed(id, isRefused: isRefused))
            }
        case .established(let id):
            guard let link = links[id], link.isOpen[0] else { return }
            let other = nodes[link.ends[1].node].id
            deliver(step, at: link.ends[0]) { world in
                world.sendToActor(
                    link.ends[0].node, link.ends[0].actor, .opened(id, with: other, isDialled: true)
                )
            }
        case .frame(let id, let side, let bytes):
            guard let link = links[id], link.isOpen[side] else { return }
            deliver(step, at: link.ends[side], isForActorsOnly: true) { world in
                world.sendToActor(link.ends[side].node, link.ends[side].actor, .frame(id, bytes))
            }
        case .closed(let id, let side):
            guard let link = links[id], link.isOpen[side] else { return }
            let other = nodes[link.ends[1 - side].node].id
            deliver(step, at: link.ends[side]) { world in
                let node = link.ends[side].node
                world.links.close(id, side: side)
                if !world.actorsRequestProbes {
                    world.nodes[node].swim.hint(other, now: world.local(node))
                }
                world.sendToActor(node, link.ends[side].actor, .closed(id))
            }
        case .retry(let id, let side): retry(id, side: side)
        }
    }

    private mutating func arrive(_ step: LinkStep, _ opener: LinkEnd, _ target: Int) {
        guard nodes[opener.node].startNumber == opener.startNumber else { return }
        guard nodes[target].isAlive, opener.actor < nodes[target].actors.count else {
            eventQueue.add(.link(.openFailed(opener, target: target, isRefused: true)), at: now)
            return
        }
        let end = LinkEnd(node: target, startNumber: nodes[target].startNumber, actor: opener.actor)
        deliver(step, at: end) { world in
            let id = world.links.open(from: opener, to: end)
            let distance = world.network.distance(opener.node, target)
            let established = world.now.advanced(by: world.network.streaming(0, over: distance))
            world.links[id]?.lastArrival[0] = established
            world.eventQueue.add(.link(.established(id)), at: established)
            world.sendToActor(
                target, end.actor,
                .opened(id, with: world.nodes[opener.node].id, isDialled: false))
        }
    }

    /// Passes an event to one end of a link if that start of the node is still running. A paused
    /// node receives it later.
    private mutating func deliver(
        _ step: LinkStep, at end: LinkEnd, isForActorsOnly: Bool = false,
        _ body: (inout World) -> Void
    ) {
        receive(
            .link(step), at: end.node, startNumber: end.startNumber, byteCount: 0,
            isForActorsOnly: isForActorsOnly
        ) { world, _ in
            body(&world)
        }
    }

    private mutating func retry(_ id: WorldLinkID, side: Int) {
        guard let link = links[id], link.isOpen[side] else { return }
        if !network.isBlocked(link.ends[side].node, link.ends[1 - side].node) {
            let stalled = link.stalled[side]
            link.stalled[side] = []
            for bytes in stalled { transmit(bytes, over: id, from: side) }
        } else if link.stalledSince[side].duration(to: now) < linkTimeout {
            eventQueue.add(.link(.retry(id, side: side)), at: now.advanced(by: Links.retry))
        } else {
            for (end, wait) in [(side, Duration.zero), (1 - side, linkTimeout)] {
                eventQueue.add(.link(.closed(id, side: end)), at: now.advanced(by: wait))
            }
        }
    }
}
