internal import Core

// Handles claims: what other members report about a member, and how that changes the table. These
// are the merge rules of SWIM (section 4.2), with two differences.
//
// A claim that a member failed only starts a suspicion if this node considers the member alive. So
// an outdated message can't make a healthy member fail. And a claim is ignored if this node
// considers its sender failed.
extension SWIM {
    /// Applies a full record that any member sent.
    mutating func apply(_ record: Member, from source: NodeID) {
        guard record.id != own.id else {
            applyToSelf(record)
            return
        }
        guard let position = table.position(of: record.id) else {
            insert(record)
            return
        }
        let known = table.entries[position].member
        switch record.status {
        case .alive:
            applyAlive(record, known: known, position: position, from: source)
        case .suspect:
            applyAlive(record, known: known, position: position, from: source)
            applySuspect(record.id, record.incarnation, by: source, from: source)
        case .failed where !known.status.isPresent:
            applyFailedSince(record, known: known, position: position)
        case .failed:
            applyAlive(record, known: known, position: position, from: source)
            applyFailed(record.id, record.incarnation, by: source)
        case .left:
            applyLeft(record.id, record.incarnation)
        }
    }

    private mutating func insert(_ record: Member) {
        if table.entries.count >= GossipLimits.membersMax, !forgetOldest() { return }
        table.insert(record, now: now)
        if record.status == .suspect, let position = table.position(of: record.id) {
            beginSuspicion(position, by: own.id, isOwn: false)
        }
        if record.status == .failed { scheduleContact() }
        tell(.member(record.id))
        emit(.member(record, was: nil))
    }

    private mutating func applyAlive(
        _ record: Member, known: Member, position: Int, from source: NodeID
    ) {
        guard record.incarnation > known.incarnation else {
            // The sender considers the member alive, but its record is not newer than this node's.
            // So this node contacts the member itself.
            if known.status == .failed, record.incarnation == known.incarnation {
                contactSoon(position)
            } else if known.status == .left, source != record.id {
                tellLeft(known, to: source)
            }
            return
        }
        let moves = record.address != known.address
        let isSameLife = record.incarnation.instance == known.incarnation.instance
        if moves, source == record.id, known.status == .alive, !isSameLife {
            // This node considers another instance with that name alive at a different address.
            // Probe that one first.
            if let address = peers[source]?.proven {
                enqueue(Intent(to: address, message: .nameInUse(at: known.address)))
            }
            if !probes.contains(where: { $0.target == known.id }) {
                startProbe(position, isHinted: true)
            }
            return
        }
        table.update(position) { entry in
            entry.member = record
            entry.member.status = .alive
            entry.suspicion = nil
            entry.refused = nil
            if moves { entry.roundTrip = RoundTrip() }
            if known.status != .alive { entry.since = now }
        }
        // These probes were sent to the previous instance, which has ended.
        probes.removeAll {
            $0.target == record.id && $0.incarnation.instance < record.incarnation.instance
        }
        news.removeAll(of: record.id)
        tell(.member(record.id))
        emit(.member(table.entries[position].member, was: known.status))
    }

    /// Applies a newer record of a member that is gone here and failed in the record. It was alive
    /// in between, and may have another address. No suspicion is needed, because no node considers
    /// it alive.
    private mutating func applyFailedSince(_ record: Member, known: Member, position: Int) {
        guard record.incarnation > known.incarnation else { return }
        let now = now
        table.update(position) { entry in
            entry.member = record
            if known.status != .failed { entry.since = now }
        }
        guard known.status != .failed else { return }
        scheduleContact()
        emit(.member(record, was: known.status))
    }

    mutating func applySuspect(
        _ id: NodeID, _ incarnation: Incarnation, by accuser: NodeID, from source: NodeID
    ) {
        guard id != own.id else {
            if isPresent(accuser) { awarenessOfAccusation(incarnation) }
            refute(incarnation, isFailure: false)
            return
        }
        guard let position = table.position(of: id), isPresent(accuser), accuser != own.id else {
            return
        }
        let member = table.entries[position].member
        guard incarnation == member.incarnation else { return }
        if member.status == .left { tellLeft(member, to: source) }
        suspect(position, incarnation, by: accuser)
    }

    /// Starts or confirms a suspicion. It must be about exactly the incarnation in the table.
    mutating func suspect(_ position: Int, _ incarnation: Incarnation, by accuser: NodeID) {
        let member = table.entries[position].member
        guard member.incarnation == incarnation else { return }
        switch member.status {
        case .alive:
            counters.suspicions += 1
            table.update(position) { $0.member.status = .suspect }
            beginSuspicion(position, by: accuser, isOwn: accuser == own.id)
            table.note(position) { $0.since = now }
            news.removeAll(of: member.id)
            tell(.suspicion(member.id, by: accuser))
            emit(.member(table.entries[position].member, was: .alive))
            if refusal(at: position) != nil { schedule.gossip = now }
            if accuser == own.id {
                enqueue(ping(member.address, target: member.id, for: .contact))
            }
        case .suspect:
            let now = now
            let isNews = table.note(position) {
                $0.suspicion?.confirm(by: accuser, now: now) ?? false
            }
            guard isNews else { return }
            tell(.suspicion(member.id, by: accuser))
            if refusal(at: position) != nil { schedule.gossip = now }
        case .failed, .left:
            break
        }
    }

    private mutating func beginSuspicion(_ position: Int, by accuser: NodeID, isOwn: Bool) {
        let suspicion = Suspicion(
            accuser: accuser, isOwn: isOwn, refused: refusal(at: position),
            present: table.presentCount, timing: timing, now: now)
        table.note(position) { $0.suspicion = suspicion }
    }

    /// Marks members as failed whose time to refute the suspicion is over.
    mutating func stepSuspicions() {
        var index = 0
        while index < table.suspects.count {
            let id = table.suspects[index]
            guard let position = table.position(of: id),
                let suspicion = table.entries[position].suspicion, suspicion.deadline <= now
            else {
                index += 1
                continue
            }
            markFailed(position)
        }
    }

    mutating func applyFailed(_ id: NodeID, _ incarnation: Incarnation, by accuser: NodeID) {
        guard id != own.id else {
            refute(incarnation, isFailure: true)
            return
        }
        guard let position = table.position(of: id), isPresent(accuser), accuser != own.id,
            table.entries[position].member.incarnation == incarnation
        else { return }
        switch table.entries[position].member.status {
        case .alive: suspect(position, incarnation, by: accuser)
        case .suspect: markFailed(position)
        case .failed, .left: break
        }
    }

    private mutating func markFailed(_ position: Int) {
        counters.failures += 1
        table.update(position) { entry in
            entry.member.status = .failed
            entry.suspicion = nil
            entry.since = now
        }
        let member = table.entries[position].member
        news.removeAll(of: member.id)
        if !isIsolated { tell(.member(member.id)) }
        if refusal(at: position) != nil { schedule.gossip = now }
        scheduleContact()
        emit(.member(member, was: .suspect))
    }

    mutating func applyLeft(_ id: NodeID, _ incarnation: Incarnation) {
        guard id != own.id else {
            refute(incarnation, isFailure: false)
            return
        }
        guard let position = table.position(of: id) else { return }
        let known = table.entries[position].member
        guard known.status != .left, incarnation >= known.incarnation else { return }
        table.update(position) { entry in
            entry.member.status = .left
            entry.member.incarnation = incarnation
            entry.suspicion = nil
            entry.since = now
        }
        probes.removeAll { $0.target == id }
        news.removeAll(of: id)
        tell(.member(id))
        emit(.member(table.entries[position].member, was: known.status))
    }

    func isPresent(_ id: NodeID) -> Bool { table[id]?.member.status.isPresent ?? false }

    private mutating func tellLeft(_ member: Member, to source: NodeID) {
        guard let address = table[source]?.member.address else { return }
        enqueue(
            Intent(
                to: address, recipient: source, message: .left(member.id, member.incarnation)))
    }

    // MARK: Claims about this node

    private mutating func applyToSelf(_ record: Member) {
        guard leaving == nil else { return }
        if record.incarnation.instance > own.incarnation.instance {
            if record.address == own.address {
                beginLife(after: record.incarnation.instance)
            } else {
                emit(.nameTaken(by: record.address))
            }
            return
        }
        if record.status != .alive || record.incarnation > own.incarnation {
            refute(record.incarnation, isFailure: record.status == .failed)
        }
    }

    /// If another member suspects this node's current incarnation, this node may be slow. A
    /// refutation raises the incarnation, so each one counts only once.
    private mutating func awarenessOfAccusation(_ incarnation: Incarnation) {
        if incarnation == own.incarnation { awareness.worsen() }
    }

    /// Refutes a claim by raising this node's incarnation. It does so at once if this node is
    /// suspected, and after a revival if it is considered failed.
    private mutating func refute(_ incarnation: Incarnation, isFailure: Bool) {
        guard leaving == nil, incarnation.instance == own.incarnation.instance,
            incarnation.counter >= own.incarnation.counter
        else { return }
        guard !isFailure else {
            beginRevival()
            return
        }
        guard revival == nil else { return }
        speakAnew(after: incarnation.counter)
    }

    mutating func speakAnew(after counter: UInt32) {
        counters.refutations += 1
        table.update(0) {
            $0.member.incarnation.counter = Swift.max($0.member.incarnation.counter, counter) &+ 1
        }
        tell(.member(own.id))
        schedule.gossip = now
    }

    /// One second, in the microseconds of an instance number.
    private static let lifeGap: UInt64 = 1_000_000

    /// Changes to an instance later than one that other members remember. This is needed if this
    /// node's clock was set back.
    mutating func beginLife(after instance: UInt64) {
        guard instance < .max - SWIM.lifeGap else { return }
        // The gap is random. An earlier instance of this node may have passed the same number and
        // used the next one, which the cluster may have forgotten.
        let gap = UInt64.random(in: 1...SWIM.lifeGap, using: &generator)
        table.update(0) { $0.member.incarnation = Incarnation(instance: instance + gap) }
        cookies.removeAll()
        tell(.member(own.id))
        schedule.gossip = now
    }

    private mutating func beginRevival() {
        guard revival == nil else { return }
        revival = Revival(started: now)
        askForRevival()
    }

    /// Contacts members again while too few have answered.
    mutating func continueRevival() {
        if revival != nil { askForRevival() }
    }

    private mutating func askForRevival() {
        var chosen: [Int] = []
        swap(&chosen, &self.chosen)
        table.choose(3, using: &generator, into: &chosen) { $0.member.status.isPresent }
        if chosen.count < 2 {
            table.choose(3, using: &generator, into: &chosen) { $0.member.status != .left }
        }
        for position in chosen {
            let member = table.entries[position].member
            contact(member.address, target: member.id)
        }
        swap(&chosen, &self.chosen)
    }

    mutating func countForRevival(_ id: NodeID) {
        guard var revival else { return }
        revival.answers += 1
        let isSecond = revival.first != nil && revival.first != id
        if revival.first == nil { revival.first = id }
        let isEnough =
            isSecond
            || (revival.answers >= 3 && revival.started.duration(to: now) >= .seconds(1))
        self.revival = isEnough ? nil : revival
        if isEnough { speakAnew(after: own.incarnation.counter) }
    }
}
