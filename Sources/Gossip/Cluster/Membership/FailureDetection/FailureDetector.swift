internal import Core

/// Finds the members that have failed.
///
/// 1. A `Probe` pings one member in each period, or at once after a hint such as a broken link.
/// 2. Without an ack, other members ping it too (`ProbeRelays`), and this node tries its TCP port.
/// 3. If the probe fails, the member becomes a suspect. It can refute that (`Refuter`).
/// 4. When the `Suspicion` expires, the member is failed. `Reconnector` keeps trying to reach it.
struct FailureDetector: Sendable {
    var awareness = Awareness()
    var isolation: IsolationDetector
    var reconnector = Reconnector()
    private(set) var probes: [Probe] = []
    private(set) var nextPeriod: Instant
    /// Until this time, more members are probed in each period, because several have failed at
    /// once.
    private var outageEnd = Instant.origin

    init(node: inout MembershipState) {
        isolation = IsolationDetector(now: node.now)
        nextPeriod = node.now.advanced(by: node.generator.duration(in: .zero...node.timing.period))
    }

    /// When a probe, a suspicion or a timer of the detector needs the next action.
    func deadline(node: inout MembershipState) -> Instant {
        var next = nextPeriod
        if node.table.hasAbsentMember { next = min(next, reconnector.nextContact) }
        for probe in probes { next = min(next, probe.next) }
        for id in node.table.suspects {
            guard let position = node.table.position(of: id) else { continue }
            next = min(next, node.table.entries[position].suspicion?.deadline ?? .never)
        }
        if isolation.isSuspected(among: node.table.presentCount) {
            next = min(next, isolation.lastAck.advanced(by: node.timing.isolation))
        }
        return next
    }

    /// Corrects the state after a late wake-up. This node could not receive packets in the
    /// meantime, so their absence proves nothing. Current probes are cancelled, and suspicions are
    /// extended by that time.
    mutating func discount(lateness late: Duration, node: inout MembershipState) {
        awareness.worsen(by: late > .seconds(1) ? 3 : 1)
        probes.removeAll(keepingCapacity: true)
        for id in node.table.suspects {
            guard let position = node.table.position(of: id) else { continue }
            node.table.annotate(position) { $0.suspicion?.extend(by: late) }
        }
        isolation.discount(late)
        nextPeriod = node.now.advanced(by: node.generator.duration(in: .zero...node.timing.period))
    }

    // MARK: Starting probes

    /// Starts a probe period with its regular probe.
    mutating func startPeriod(node: inout MembershipState) {
        nextPeriod = node.now.advanced(by: awareness.stretch(node.timing.period))
        pingOwnSuspects(node: &node)
        probeNext(node: &node)
        if node.table.suspects.count >= node.timing.outage,
            node.table.presentCount >= node.timing.outageMembersMin
        {
            outageEnd = node.now.advanced(by: node.timing.outageMin)
        }
        if node.now < outageEnd { probeMore(node: &node) }
    }

    /// Probes a member at once; see `SWIM.hint`.
    mutating func probeAfterHint(_ id: NodeID, node: inout MembershipState) {
        guard let position = node.table.position(of: id), position > 0, !node.isLeaving,
            node.table.entries[position].member.status.isPresent,
            !probes.contains(where: { $0.target == id && $0.isHinted }),
            probes.count(where: \.isHinted) < GossipLimits.hintedProbesMax
        else { return }
        probes.removeAll { $0.target == id }
        startProbe(position, isHinted: true, node: &node)
    }

    /// Probes a member at once, unless a probe of it is running.
    mutating func probeUnlessProbing(_ position: Int, node: inout MembershipState) {
        let id = node.table.entries[position].member.id
        guard !probes.contains(where: { $0.target == id }) else { return }
        startProbe(position, isHinted: true, node: &node)
    }

    private mutating func probeNext(node: inout MembershipState) {
        guard let position = node.table.nextProbed(using: &node.generator) else { return }
        let id = node.table.entries[position].member.id
        guard !probes.contains(where: { $0.target == id }) else { return }
        startProbe(position, isHinted: false, node: &node)
    }

    /// Probes more members in a period while several are suspected at one time.
    ///
    /// A rack, a switch or half of the network may have failed. Without this, each failed member
    /// would have to wait for its turn to be probed, and then for two other members to confirm the
    /// suspicion. Members that others suspect and this node has not probed come first, then those
    /// that have been silent for the longest time.
    private mutating func probeMore(node: inout MembershipState) {
        var left = node.timing.outageProbes
        for id in node.table.suspects where left > 0 {
            guard let position = node.table.position(of: id),
                node.table.entries[position].suspicion?.accusers.contains(node.id) == false,
                !probes.contains(where: { $0.target == id })
            else { continue }
            startProbe(position, isHinted: false, node: &node)
            left -= 1
        }
        while left > 0, let position = longestSilent(node: &node) {
            startProbe(position, isHinted: false, node: &node)
            left -= 1
        }
    }

    private func longestSilent(node: inout MembershipState) -> Int? {
        var silent: (position: Int, receivedAt: Instant)?
        for position in node.table.entries.indices.dropFirst() {
            let member = node.table.entries[position].member
            guard member.status == .alive else { continue }
            let receivedAt = node.peers[member.id]?.lastReceived ?? .origin
            guard silent.map({ receivedAt < $0.receivedAt }) ?? true,
                !probes.contains(where: { $0.target == member.id })
            else { continue }
            silent = (position, receivedAt)
        }
        return silent?.position
    }

    private mutating func startProbe(_ position: Int, isHinted: Bool, node: inout MembershipState) {
        // A probe into another region lasts several periods, so they pile up in an outage.
        guard probes.count < GossipLimits.probesMax else { return }
        node.counters[.probes] += 1
        probes.append(Probe(of: position, isHinted: isHinted, awareness: awareness, node: &node))
        stepProbe(probes.count - 1, node: &node)
    }

    // MARK: Running probes

    /// Continues all probes that are due, and finishes those whose time is over.
    mutating func stepProbes(node: inout MembershipState) {
        var index = 0
        while index < probes.count {
            if probes[index].next <= node.now { stepProbe(index, node: &node) }
            if isOver(probes[index], node: &node) {
                let probe = probes.remove(at: index)
                concludeFailed(probe, node: &node)
            } else {
                index += 1
            }
        }
    }

    private func isOver(_ probe: Probe, node: inout MembershipState) -> Bool {
        if node.now >= probe.end { return true }
        // Every way to reach the member has failed explicitly, so waiting longer is useless.
        // Helpers that gave up waited as long as this node's own pings.
        let isTried = probe.nextTry == .never || probe.tries > 1 && probe.helpersAsked > 0
        return probe.isRefused && isTried && probe.nacks >= probe.helpersAsked
            && probe.hasEscalated
    }

    private mutating func stepProbe(_ index: Int, node: inout MembershipState) {
        let probe = probes[index]
        guard node.now >= probe.nextTry, node.now < probe.end,
            let position = node.table.position(of: probe.target)
        else { return }
        let address = node.table.entries[position].member.address
        if probe.tries < node.timing.tries {
            node.enqueue(node.ping(address, target: probe.target, for: .probe(probe.target)))
            probes[index].tries += 1
            probes[index].nextTry = node.now.advanced(by: probe.timeout)
        } else {
            probes[index].nextTry = .never
        }
        let isTime = probes[index].tries == 2 || probe.isHinted
        if isTime, !probe.hasEscalated {
            escalate(index, at: address, node: &node)
        } else if probe.isHinted, probe.hasEscalated, !probe.isRefused {
            retryStreamProbe(probe, at: address, node: &node)
        }
    }

    /// Requests pings from helpers and opens a stream to the target. This happens together with the
    /// second direct ping, or at once after a hint.
    private mutating func escalate(_ index: Int, at address: Address, node: inout MembershipState) {
        let token = probes[index].token
        let target = probes[index].target
        let chosen = probes[index].chooseHelpers(node: &node)
        for position in chosen {
            let helper = node.table.entries[position].member
            node.enqueue(
                OutgoingPacket(
                    to: helper.address, recipient: helper.id,
                    message: .pingRequest(token: token, target: target)))
        }
        probes[index].helpersAsked = chosen.count
        probes[index].hasEscalated = true
        if node.outgoing.requests.count < GossipLimits.probeRequestsMax {
            node.request(address, target: target, .probe(token))
        }
    }

    /// Repeats the stream probe if the previous one ended without a result. When a process is
    /// killed, its links close before its gossip port does. A stream that connects in between ends
    /// without an answer, which proves nothing.
    private func retryStreamProbe(_ probe: Probe, at address: Address, node: inout MembershipState)
    {
        guard !node.outgoing.requests.contains(where: { $0.kind == .probe(probe.token) }) else {
            return
        }
        node.request(address, target: probe.target, .probe(probe.token))
    }

    func target(ofProbe token: UInt64) -> NodeID? { probes.first { $0.token == token }?.target }

    mutating func recordNack(_ token: UInt64) {
        guard let index = probes.firstIndex(where: { $0.token == token }) else { return }
        probes[index].nacks += 1
    }

    /// Records that the target's machine refused the stream. This counts only against the
    /// incarnation that was probed, not against a process that was started since.
    private mutating func recordRefusal(of index: Int, node: inout MembershipState) {
        let probe = probes[index]
        guard let position = node.table.position(of: probe.target),
            node.table.entries[position].member.incarnation == probe.incarnation
        else { return }
        probes[index].isRefused = true
        node.table.annotate(position) { entry in
            entry.refused = node.now
            entry.suspicion?.refuse(now: node.now)
        }
        node.emit(.refused(probe.target))
    }

    /// Discards a refusal because the member sent a packet. Either the refusal was wrong, or the
    /// next probe will show it again.
    mutating func discardRefusal(_ position: Int, node: inout MembershipState) {
        node.table.annotate(position) { entry in
            entry.refused = nil
            entry.suspicion?.discardRefusal()
        }
        let id = node.table.entries[position].member.id
        for index in probes.indices where probes[index].target == id {
            probes[index].isRefused = false
        }
    }

    // MARK: Ending probes

    private mutating func concludeFailed(_ probe: Probe, node: inout MembershipState) {
        node.counters[.probesFailed] += 1
        // A nack from a helper shows that this node's own connection works. One nack is enough:
        // after a network split the other helpers may be on the far side, and a node that slowed
        // down its probes would detect the split late.
        if probe.nacks == 0 {
            isolation.recordSilentProbe()
            // An isolated node gets no nacks. A refusal shows it that the target is at fault.
            if isolation.isIsolated, probe.isRefused {
                awareness.improve()
            } else {
                awareness.worsen()
            }
        }
        isolation.updateIsolation(node: &node)
        guard let position = node.table.position(of: probe.target) else { return }
        let member = node.table.entries[position].member
        // The member has a newer record, perhaps received through other members. This probe says
        // nothing about it, and the reason for the hint may still exist. So probe again.
        if probe.isHinted, member.incarnation != probe.incarnation, member.status.isPresent {
            startProbe(position, isHinted: true, node: &node)
            return
        }
        suspect(position, probe.incarnation, by: node.id, node: &node)
    }

    /// Handles the result of a stream probe.
    mutating func concludeStreamProbe(
        _ token: UInt64, isAlive: Bool, isRefused: Bool, node: inout MembershipState
    ) {
        guard let index = probes.firstIndex(where: { $0.token == token }) else { return }
        if isAlive { concludeAlive(probes[index].target) }
        if isRefused { recordRefusal(of: index, node: &node) }
    }

    /// Ends a probe successfully: the target is alive.
    mutating func concludeAlive(_ id: NodeID) {
        guard let index = probes.firstIndex(where: { $0.target == id }) else { return }
        probes.remove(at: index)
        awareness.improve()
    }

    mutating func cancelProbes() { probes.removeAll() }

    mutating func cancelProbes(of id: NodeID) { probes.removeAll { $0.target == id } }

    mutating func cancelProbes(of id: NodeID, before instance: UInt64) {
        probes.removeAll { $0.target == id && $0.incarnation.instance < instance }
    }

    // MARK: Suspicions

    /// Starts or confirms a suspicion. It must be about exactly the incarnation in the table.
    func suspect(
        _ position: Int, _ incarnation: Incarnation, by accuser: NodeID, node: inout MembershipState
    ) {
        let member = node.table.entries[position].member
        guard member.incarnation == incarnation else { return }
        switch member.status {
        case .alive:
            node.counters[.suspicions] += 1
            node.table.update(position) { $0.member.status = .suspect }
            beginSuspicion(position, by: accuser, isOwn: accuser == node.id, node: &node)
            node.table.annotate(position) { $0.since = node.now }
            node.news.removeAll(of: member.id)
            spreadSuspicion(of: member.id, by: accuser, node: &node)
            node.emit(.member(node.table.entries[position].member, was: .alive))
            if node.refusal(at: position) != nil { node.news.nextRound = node.now }
            if accuser == node.id {
                node.enqueue(node.ping(member.address, target: member.id, for: .contact))
            }
        case .suspect:
            let isNews = node.table.annotate(position) {
                $0.suspicion?.confirm(by: accuser, now: node.now) ?? false
            }
            guard isNews else { return }
            spreadSuspicion(of: member.id, by: accuser, node: &node)
            if node.refusal(at: position) != nil { node.news.nextRound = node.now }
        case .failed, .left:
            break
        }
    }

    func beginSuspicion(
        _ position: Int, by accuser: NodeID, isOwn: Bool, node: inout MembershipState
    ) {
        let suspicion = Suspicion(
            accuser: accuser, isOwn: isOwn, refused: node.refusal(at: position),
            present: node.table.presentCount, distance: node.distance(to: position),
            timing: node.timing, now: node.now)
        node.table.annotate(position) { $0.suspicion = suspicion }
    }

    /// An isolated node does not spread its suspicions, since they are most likely wrong.
    private func spreadSuspicion(of id: NodeID, by accuser: NodeID, node: inout MembershipState) {
        if !isolation.isIsolated { node.spread(.suspicion(id, by: accuser)) }
    }

    /// Pings the members that this node suspects once in each period, so that a healthy one can
    /// refute the suspicion in time.
    private func pingOwnSuspects(node: inout MembershipState) {
        for id in node.table.suspects {
            guard let entry = node.table[id], entry.suspicion?.isOwn == true else { continue }
            node.enqueue(node.ping(entry.member.address, target: id, for: .contact))
        }
    }

    /// Marks members as failed whose time to refute the suspicion is over.
    mutating func failExpiredSuspects(node: inout MembershipState) {
        var index = 0
        while index < node.table.suspects.count {
            let id = node.table.suspects[index]
            guard let position = node.table.position(of: id),
                let suspicion = node.table.entries[position].suspicion,
                suspicion.deadline <= node.now
            else {
                index += 1
                continue
            }
            markFailed(position, node: &node)
        }
    }

    mutating func markFailed(_ position: Int, node: inout MembershipState) {
        node.counters[.failures] += 1
        node.table.update(position) { entry in
            entry.member.status = .failed
            entry.suspicion = nil
            entry.since = node.now
        }
        let member = node.table.entries[position].member
        node.news.removeAll(of: member.id)
        if !isolation.isIsolated { node.spread(.member(member.id)) }
        if node.refusal(at: position) != nil { node.news.nextRound = node.now }
        reconnector.scheduleContact(node: &node)
        node.emit(.member(member, was: .suspect))
    }
}
