internal import Core
internal import Gossip

// Does for the state machines what the product's event loops do.
extension World {
    mutating func wake(_ index: Int) {
        let node = nodes[index]
        let now = local(index)
        // Another event may already have handled the deadline.
        guard node.nextDeadline() <= now || bug != .none else {
            node.spins = 0
            return scheduleWake(index)
        }
        if node.isGossipDue(now) {
            let before = meter?.now ?? 0
            node.swim.advance(to: now)
            meter?.record(.advance, since: before)
        }
        if node.areViewsDue(now) { sendToViews(index, .tick) }
        for actor in node.actors.indices
        where node.actorDeadlines[actor] <= now {
            sendToActor(index, actor, .wake)
        }
        runUntilIdle(index)
        node.spins = node.nextDeadline() <= now ? node.spins + 1 : 0
        // A draining server works off its takeovers in a row, in a turn for each room.
        guard node.spins > 100 else { return }
        let part =
            node.isGossipDue(now)
            ? "gossip" : node.areViewsDue(now) ? "views" : "actors \(node.actorDeadlines)"
        fail((.rest, "node \(index) has a deadline in the past, of its \(part)"))
    }

    /// Carries out the effects of a node's state machines until there are none left, and then runs
    /// the checks.
    mutating func runUntilIdle(_ index: Int) {
        let node = nodes[index]
        var hasMemberUpdates = false
        repeat {
            sendWaiting(index)
            sendAll(index)
            while let event = node.swim.pollEvent() {
                if case .message = event {} else { hasMemberUpdates = true }
                handle(event, at: index)
            }
            sendOwnRecord(index)
        } while node.hasToSend() && bug != .neverDrain
        guard node.isAlive else { return }
        inspect(index, isDue: hasMemberUpdates)
        scheduleWake(index)
    }

    private mutating func inspect(_ index: Int, isDue: Bool) {
        let node = nodes[index]
        if bug == .rollBack { rollBack(index) }
        fail(gossipCheck.check(&node.swim, at: index, isDue: isDue))
        if let excess = node.excess() { fail((.bounds, "node \(index): \(excess)")) }
        if let id = node.endlessSuspect() {
            let name = indexOf[id].map { nodes[$0].name } ?? "\(id)"
            fail((.rest, "node \(index) suspects \(name) for ever"))
        }
    }

    mutating func scheduleWake(_ index: Int) {
        let node = nodes[index]
        guard node.isUp else { return }
        let deadline = node.clock.moment(of: node.nextDeadline())
        let next = node.nextWake
        guard deadline < (next?.deadline ?? .never) else { return }
        let at = Instant(
            nanoseconds: max(now, deadline).nanoseconds + random.nanoseconds(in: lateness))
        if let next, next.at <= at {
            node.nextWake = (next.at, deadline)
            return
        }
        node.nextWake = (at, deadline)
        eventQueue.add(.wake(index, startNumber: node.startNumber), at: at)
    }

    private mutating func sendAll(_ index: Int) {
        let node = nodes[index]
        guard bug != .neverDrain || random.chance(0.001) else { return }
        guard node.hasToSend() else { return }
        // Take the buffer out of `self` while it is being written, so that it is not copied.
        var packet: [UInt8] = []
        swap(&packet, &self.packet)
        while node.hasToSend() {
            let before = meter?.now ?? 0
            let next = node.swim.pollSend(into: &packet)
            guard let outbound = next else { break }
            meter?.record(.send, since: before)
            switch outbound {
            case .datagram(let target): send(packet, from: index, to: target)
            case .request(let id, let target, let timeout):
                sendRequest(packet, id: id, from: index, to: target, timeout: timeout)
            }
        }
        self.packet = packet
    }

    private mutating func handle(_ event: GossipEvent, at index: Int) {
        trace.log(now, "n\(index): \(describe(event))")
        switch event {
        case .member(let member, let was):
            if keptStatuses.contains(member.status), let subject = indexOf[member.id] {
                statusChanges.append(
                    StatusChange(
                        at: now, observer: index, subject: subject, status: member.status,
                        was: was))
            }
            let receivedAt = nodes[index].swim.lastReceived(member.id)
            var reported = member
            if bug == .hideMember, index == 0, member.id == nodes[nodes.count - 1].id {
                reported.status = .left
            }
            sendToViews(index, .member(reported, receivedAt: receivedAt))
            sendToActors(index, .member(member))
        case .refused(let id): sendToViews(index, .refused(id))
        case .forgotten(let id):
            gossipCheck.forgot(id, at: index)
            sendToViews(index, .forgotten(id))
        case .message(let bytes, let source):
            guard !(bug == .deafViews && index == nodes.count - 1) else { return }
            if bytes.starts(with: Self.actorEnvelope) {
                let body = Array(bytes.dropFirst(Self.actorEnvelope.count))
                sendToActors(index, .direct(body, from: source))
            } else if let message = try? ViewMessage(decoding: bytes.span.bytes) {
                sendToViews(index, .message(message, from: source))
            }
        case .isolated(let isIsolated):
            nodes[index].isolated = isIsolated
            sendReachability(index)
        case .seedsDue: meetSeeds(index)
        case .leaveDone(let missing): hasLeft(index, missing: missing)
        case .keyring(let keyring):
            nodes[index].keyring = keyring
            sendToActors(index, .keyring(keyring))
        case .announcement(let bytes, _): receiveDrainRequest(bytes, at: index)
        case .joined: sendToActors(index, .joined)
        case .nameTaken, .keyOperation: break
        }
    }

    private func describe(_ event: GossipEvent) -> String {
        switch event {
        case .member(let member, let was):
            let before = was.map { "\($0)" } ?? "unknown"
            let word = member.incarnation
            return """
                \(member.name) \(before) → \(member.status) \(word.instance)/\(word.counter) \
                \(member.metadata.state) at \(member.address)
                """
        case .message(let bytes, let source):
            let from = indexOf[source].map { "n\($0)" } ?? "\(source)"
            guard let message = try? ViewMessage(decoding: bytes.span.bytes) else {
                return "\(bytes.count) bytes from \(from)"
            }
            return "from \(from): \(describe(message.body))"
        default: return "\(event)"
        }
    }

    private func describe(_ body: ViewMessage.Body) -> String {
        switch body {
        case .chosen(let view): "chosen \(describe(view))"
        case .prepare(let ballot, let view): "prepare \(ballot.round) \(describe(view))"
        case .accept(let ballot, let view): "accept \(ballot.round) \(describe(view))"
        default: "\(body)"
        }
    }

    private func describe(_ view: View) -> String {
        let servers = view.servers.map { server in
            let name = indexOf[server.id].map { "n\($0)" } ?? "\(server.id)"
            return "\(name)/\(server.instance) \(server.state)"
        }
        let voters = view.voters.members.map { voter in
            let name = indexOf[voter.node].map { "n\($0)" } ?? "\(voter.node)"
            return "\(name)/\(voter.disk % 10_000)"
        }
        return "view \(view.number) servers=\(servers) voters=\(voters)"
            + (view.store.map(describe) ?? "")
            + (view.configuration.map { " configuration=\($0.revision)" } ?? "")
    }

    /// Passes on changes of the node's own record, for which gossip emits no event.
    private mutating func sendOwnRecord(_ index: Int) {
        guard nodes[index].hasOwnRecordChanged() else { return }
        let own = nodes[index].swim.own
        sendToViews(index, .member(own, receivedAt: local(index)))
        sendToActors(index, .member(own))
        // The node's next instance must be later than this one, as in the product.
        nodes[index].disk.instance = max(
            nodes[index].disk.instance, own.incarnation.instance)
    }

    // MARK: Views

    mutating func sendToViews(_ index: Int, _ event: ViewEvent) {
        for effect in nodes[index].handle(event, now: local(index)) {
            carryOut(effect, at: index)
        }
    }

    private mutating func carryOut(_ effect: ViewEffect, at index: Int) {
        switch effect {
        case .persist(let record, let token):
            persist(record, token: token, at: index)
        case .send(let message, let target):
            guard bug == .voteTwice else {
                return post(message.encode(), to: target, from: index)
            }
            for text in unconditionalAnswers(message) {
                post(text.encode(), to: target, from: index)
            }
        case .install(let view): install(view, at: index)
        case .adoptNewerInstance(let instance):
            nodes[index].swim.adoptNewerInstance(instance, now: local(index))
        case .votingDisabled:
            trace.log(now, "n\(index): \(effect)")
            offerVote(disk: 0, at: index)
        case .offer(let disk):
            trace.log(now, "n\(index): \(effect)")
            nodes[index].disk.id = disk
            offerVote(disk: disk, at: index)
        case .diskPace(let pace):
            trace.log(now, "n\(index): \(effect)")
            var metadata = nodes[index].swim.own.metadata
            metadata.diskPace = pace
            nodes[index].swim.update(metadata, now: local(index))
        case .recovered(let number):
            trace.log(now, "n\(index): \(effect)")
            if let former = viewCheck.documents[number] { checkRecovery(from: former) }
        case .shutOut(let promises):
            trace.log(now, "n\(index) is shut out")
            nodes[index].shutOutWith = promises
        case .voteSettled: break
        case .majority, .foreign, .opposed, .refounded, .recovery:
            trace.log(now, "n\(index): \(effect)")
            if case .majority = effect { sendReachability(index) }
        }
    }

    private mutating func offerVote(disk: UInt64, at index: Int) {
        var metadata = nodes[index].swim.own.metadata
        metadata.disk = disk
        nodes[index].swim.update(metadata, now: local(index))
    }

    /// Long messages need a stream. A machine has only a few, so the other messages wait.
    private mutating func post(_ bytes: [UInt8], to target: NodeID, from index: Int) {
        nodes[index].send(bytes, to: target, now: local(index))
    }

    private mutating func sendWaiting(_ index: Int) {
        if !nodes[index].directMessages.isEmpty { nodes[index].sendWaiting(now: local(index)) }
    }

    private mutating func persist(_ record: Promises, token: UInt64, at index: Int) {
        // The first write is needed to found or join the cluster, so the injected bug does not
        // affect it.
        if bug == .promiseUnwritten, nodes[index].disk.stored?.view != nil {
            return sendToViews(index, .persisted(token: token))
        }
        nodes[index].disk.write(record, token: token)
        beginWrite(index)
    }

    mutating func beginWrite(_ index: Int) {
        guard let token = nodes[index].disk.begin() else { return }
        let delay = random.duration(in: nodes[index].disk.delay)
        eventQueue.add(
            .written(token: token, index, startNumber: nodes[index].startNumber),
            at: now.advanced(by: delay))
    }

    private mutating func install(_ view: View, at index: Int) {
        trace.log(now, "n\(index) installs \(describe(view))")
        installations.append(Installation(at: now, node: index, view: view))
        if !nodes[index].isApart {
            if viewCheck.documents[view.number] == nil,
                let before = viewCheck.documents[view.number - 1]
            {
                fail(shrinkage(from: before, to: view).map { (.neverShrinks, $0) })
                fail(viewCheck.chosen(at: now))
            }
            fail(viewCheck.installed(view, at: index))
        }
        nodes[index].swim.viewInstalled(view, now: local(index))
        sendToActors(index, .view(view))
        let own = view.server(nodes[index].id)
        let ourselves = nodes[index].swim.own
        if !actorsReportReady, nodes[index].lifecycle == .staying,
            ourselves.metadata.modes.contains(.server), ourselves.metadata.state != .ready
        {
            // A serving node has no rooms to wait for.
            let wait: Duration =
                own?.instance == ourselves.incarnation.instance && own?.state == .serving
                ? .zero : random.duration(in: .zero...(.seconds(1)))
            eventQueue.add(
                .warmed(index, startNumber: nodes[index].startNumber), at: now.advanced(by: wait))
        }
        if bug == .forgeVoters, view.number >= 3, index == 0 { forgeView(after: view) }
    }
}
