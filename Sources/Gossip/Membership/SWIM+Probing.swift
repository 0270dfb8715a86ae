public import Core

extension SWIM {
    // MARK: Probes for this node

    /// Starts a probe period with its regular probe.
    mutating func startPeriod() {
        schedule.period = now.advanced(by: awareness.stretch(timing.period))
        continueRevival()
        pingOwnSuspects()
        probeNext()
        if table.suspects.count >= timing.outage, table.presentCount >= timing.outageMembersMin {
            schedule.outageEnd = now.advanced(by: timing.outageMin)
        }
        if now < schedule.outageEnd { probeMore() }
    }

    private mutating func probeNext() {
        guard let position = table.nextProbed(using: &generator) else { return }
        let id = table.entries[position].member.id
        guard !probes.contains(where: { $0.target == id }) else { return }
        startProbe(position, isHinted: false)
    }

    /// Probes more members in a period while several are suspected at one time.
    ///
    /// A rack, a switch or half of the network may have failed. Without this, each failed member
    /// would have to wait for its turn to be probed, and then for two other members to confirm the
    /// suspicion. Members that others suspect and this node has not probed come first, then those
    /// that have been silent for the longest time.
    private mutating func probeMore() {
        var left = timing.outageProbes
        for id in table.suspects where left > 0 {
            guard let position = table.position(of: id),
                table.entries[position].suspicion?.accusers.contains(own.id) == false,
                !probes.contains(where: { $0.target == id })
            else { continue }
            startProbe(position, isHinted: false)
            left -= 1
        }
        while left > 0, let position = longestSilent() {
            startProbe(position, isHinted: false)
            left -= 1
        }
    }

    private func longestSilent() -> Int? {
        var silent: (position: Int, heard: Instant)?
        for position in table.entries.indices.dropFirst() {
            let member = table.entries[position].member
            guard member.status == .alive else { continue }
            let heard = peers[member.id]?.lastHeard ?? .origin
            guard silent.map({ heard < $0.heard }) ?? true,
                !probes.contains(where: { $0.target == member.id })
            else { continue }
            silent = (position, heard)
        }
        return silent?.position
    }

    mutating func startProbe(_ position: Int, isHinted: Bool) {
        counters.probes += 1
        // A hint is evidence against the target, so this probe is not prolonged by this node's own
        // awareness score.
        let stretch = isHinted ? 1 : awareness.score + 1
        let timeout = table.entries[position].roundTrip.timeout(within: timing)
        probes.append(
            Probe(
                target: table.entries[position].member.id,
                incarnation: table.entries[position].member.incarnation,
                isHinted: isHinted, token: generator.next(),
                end: now.advanced(by: timing.period.times(stretch)),
                timeout: timeout.times(stretch), nextTry: now))
        stepProbe(probes.count - 1)
    }

    /// Continues all probes that are due, and finishes those whose time is over.
    mutating func stepProbes() {
        var index = 0
        while index < probes.count {
            if probes[index].next <= now { stepProbe(index) }
            if isOver(probes[index]) {
                let probe = probes.remove(at: index)
                concludeFailed(probe)
            } else {
                index += 1
            }
        }
    }

    private func isOver(_ probe: Probe) -> Bool {
        if now >= probe.end { return true }
        // Every way to reach the member has failed explicitly, so waiting longer is useless.
        // Helpers that gave up waited as long as this node's own pings.
        let isTried = probe.nextTry == .never || probe.tries > 1 && probe.helpersAsked > 0
        return probe.isRefused && isTried && probe.nacks >= probe.helpersAsked
            && probe.hasEscalated
    }

    private mutating func stepProbe(_ index: Int) {
        let probe = probes[index]
        guard now >= probe.nextTry, now < probe.end, let position = table.position(of: probe.target)
        else { return }
        let address = table.entries[position].member.address
        if probe.tries < timing.tries {
            enqueue(ping(address, target: probe.target, for: .probe(probe.target)))
            probes[index].tries += 1
            probes[index].nextTry = now.advanced(by: probe.timeout)
        } else {
            probes[index].nextTry = .never
        }
        let isTime = probes[index].tries == 2 || probe.isHinted
        if isTime, !probe.hasEscalated {
            escalate(index, at: address)
        } else if probe.isHinted, probe.hasEscalated, !probe.isRefused {
            knockAgain(probe, at: address)
        }
    }

    /// Requests pings from helpers and opens a stream to the target. This happens together with the
    /// second direct ping, or at once after a hint.
    private mutating func escalate(_ index: Int, at address: Address) {
        let (token, target) = (probes[index].token, probes[index].target)
        var chosen: [Int] = []
        swap(&chosen, &self.chosen)
        table.choose(timing.helpers, using: &generator, into: &chosen) {
            $0.member.status == .alive && $0.member.id != target
        }
        for position in chosen {
            let helper = table.entries[position].member
            enqueue(
                Intent(
                    to: helper.address, recipient: helper.id,
                    message: .pingRequest(token: token, target: target)))
        }
        probes[index].helpersAsked = chosen.count
        probes[index].hasEscalated = true
        swap(&chosen, &self.chosen)
        if requests.count < GossipLimits.probeRequestsMax {
            request(address, target: target, .probe(token))
        }
    }

    /// Repeats the stream probe if the previous one ended without a result. When a process is
    /// killed, its links close before its gossip port does. A stream that connects in between ends
    /// without an answer, which proves nothing.
    private mutating func knockAgain(_ probe: Probe, at address: Address) {
        guard !requests.contains(where: { $0.kind == .probe(probe.token) }) else { return }
        request(address, target: probe.target, .probe(probe.token))
    }

    private mutating func concludeFailed(_ probe: Probe) {
        counters.probesFailed += 1
        // A nack from a helper shows that this node's own connection works. One nack is enough:
        // after a network split the other helpers may be on the far side, and a node that slowed
        // down its probes would detect the split late.
        if probe.nacks == 0 {
            isolation.silentProbes += 1
            awareness.worsen()
        }
        updateIsolation()
        guard let position = table.position(of: probe.target) else { return }
        let member = table.entries[position].member
        // The member has a newer record, perhaps received through other members. This probe says
        // nothing about it, and the reason for the hint may still exist. So probe again.
        if probe.isHinted, member.incarnation != probe.incarnation, member.status.isPresent {
            startProbe(position, isHinted: true)
            return
        }
        suspect(position, probe.incarnation, by: own.id)
    }

    /// Ends a probe successfully: the target is alive.
    private mutating func concludeAlive(_ id: NodeID) {
        guard let index = probes.firstIndex(where: { $0.target == id }) else { return }
        probes.remove(at: index)
        awareness.improve()
    }

    mutating func handleAck(_ token: UInt64, hash: UInt64, from source: Source) {
        guard let ping = outstanding.take(token, from: source.address) else { return }
        guard ping.target == nil || ping.target == source.id else { return }
        // The token was sent only to that address, so the sender can receive packets there.
        peers.note(source.id) { $0.proven = source.address }
        heardAck(from: source.id)
        if let position = table.position(of: source.id) {
            let sample = ping.at.duration(to: now)
            table.note(position) { $0.roundTrip.add(sample) }
        }
        concludeAlive(source.id)
        if case .relay(let token) = ping.purpose { answerRelay(token, isAck: true) }
        agree(on: hash, with: source)
    }

    mutating func handleRelayed(_ token: UInt64, isAck: Bool, from source: Source) {
        guard let index = probes.firstIndex(where: { $0.token == token }) else { return }
        heardAck(from: source.id)
        if isAck {
            concludeAlive(probes[index].target)
        } else {
            probes[index].nacks += 1
        }
    }

    /// Handles the result of a stream probe.
    mutating func concludeStreamProbe(_ token: UInt64, isAlive: Bool, isRefused: Bool) {
        guard let index = probes.firstIndex(where: { $0.token == token }) else { return }
        if isAlive { concludeAlive(probes[index].target) }
        if isRefused { noteRefusal(of: index) }
    }

    /// Records that the target's machine refused the stream. This counts only against the
    /// incarnation that was probed, not against a process that was started since.
    private mutating func noteRefusal(of index: Int) {
        let probe = probes[index]
        guard let position = table.position(of: probe.target),
            table.entries[position].member.incarnation == probe.incarnation
        else { return }
        probes[index].isRefused = true
        let now = now
        table.note(position) { entry in
            entry.refused = now
            entry.suspicion?.refuse(now: now)
        }
        emit(.refused(probe.target))
    }

    /// Discards a refusal because the member sent a packet. Either the refusal was wrong, or the
    /// next probe will show it again.
    mutating func forgiveRefusal(_ position: Int) {
        table.note(position) { entry in
            entry.refused = nil
            entry.suspicion?.forgive()
        }
        let id = table.entries[position].member.id
        for index in probes.indices where probes[index].target == id {
            probes[index].isRefused = false
        }
    }

    // MARK: Probes for other members

    mutating func startRelay(_ token: UInt64, target: NodeID, for source: Source) {
        guard isTrusted(source), relays.count < GossipLimits.relaysMax, let entry = table[target],
            target != own.id, !relays.contains(where: { $0.token == token })
        else { return }
        relays.append(
            Relay(
                target: target, requester: source.id, requesterAddress: source.address,
                keyID: source.keyID, token: token,
                timeout: entry.roundTrip.timeout(within: timing), triesLeft: timing.helperTries,
                next: now))
        stepRelays()
    }

    mutating func stepRelays() {
        var index = 0
        while index < relays.count {
            let relay = relays[index]
            guard relay.next <= now else {
                index += 1
                continue
            }
            guard relay.triesLeft > 0, let member = table[relay.target]?.member else {
                relays.remove(at: index)
                answer(relay, with: .nack(token: relay.token))
                continue
            }
            enqueue(ping(member.address, target: member.id, for: .relay(relay.token)))
            relays[index].triesLeft -= 1
            relays[index].next = now.advanced(by: relay.timeout)
            index += 1
        }
    }

    private mutating func answerRelay(_ token: UInt64, isAck: Bool) {
        guard let index = relays.firstIndex(where: { $0.token == token }) else { return }
        let relay = relays.remove(at: index)
        answer(relay, with: .relayedAck(token: token))
    }

    private mutating func answer(_ relay: Relay, with message: Message) {
        enqueue(
            Intent(
                to: relay.requesterAddress, recipient: relay.requester, message: message,
                keyID: relay.keyID))
    }

    // MARK: Whether this node is reachable

    /// Records that a member answered, so other members receive this node's packets.
    mutating func heardAck(from id: NodeID) {
        isolation.lastAck = now
        isolation.silentProbes = 0
        isolation.sendErrors = 0
        nameLoss?.acks += 1
        if isIsolated {
            isIsolated = false
            emit(.isolated(false))
        }
        countForRevival(id)
    }

    /// Records that the operating system could not send a packet.
    public mutating func sendFailed(to address: Address, now: Instant) {
        begin(now)
        defer { end() }
        counters.sendErrors += 1
        if isolation.sendErrors == 0 { isolation.firstSendError = now }
        isolation.sendErrors += 1
        awareness.worsen()
        updateIsolation()
    }

    mutating func updateIsolation() {
        guard !isIsolated, table.presentCount > 1 else { return }
        let sinceAck = isolation.lastAck.duration(to: now)
        // There are two signs of isolation. Either sending fails repeatedly and no ack arrives, or
        // enough probed members are silent that the fault is probably this node's. In a cluster of
        // three or fewer, the second sign is not conclusive.
        let cannotSend =
            isolation.sendErrors >= 3 && sinceAck >= timing.isolation / 2
            && isolation.firstSendError.duration(to: now) >= timing.isolation / 4
        let isUnheard = isIsolatedSoon && sinceAck >= timing.isolation
        guard cannotSend || isUnheard else { return }
        isIsolated = true
        emit(.isolated(true))
    }

    /// Whether this node will consider itself isolated if no ack arrives in time.
    var isIsolatedSoon: Bool {
        !isIsolated && isolation.silentProbes >= 2 && table.presentCount >= 4
    }

    /// Pings the members that this node suspects once in each period, so that a healthy one can
    /// refute the suspicion in time.
    private mutating func pingOwnSuspects() {
        for id in table.suspects {
            guard let entry = table[id], entry.suspicion?.isOwn == true else { continue }
            enqueue(ping(entry.member.address, target: id, for: .contact))
        }
    }
}
