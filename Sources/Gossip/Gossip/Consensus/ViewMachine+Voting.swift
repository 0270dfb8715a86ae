internal import Core

/// Voting: how this node handles the messages of Paxos and votes on proposals.
extension ViewMachine {
    /// Handles a Paxos message from another node, or from this node to itself.
    mutating func deliver(
        _ body: ViewMessage.Body, from source: NodeID, now: Instant,
        using generator: inout some RandomNumberGenerator
    ) {
        switch body {
        case .have, .chosen:
            return
        case .recover(let lineage, let former, let absent):
            let refusal = consent(to: lineage, after: former, absent: absent, now: now)
            send(.recoveryAnswer(lineage: lineage, agrees: refusal == nil), to: source)
        case .recoveryAnswer(let lineage, let agrees):
            recordAnswer(to: lineage, agrees: agrees, from: source, now: now)
        case .change(let change):
            receive(change, from: source, now: now)
        case .ended(let servers):
            evidence.departed.recordEnded(servers)
            plan.isStale = true
        case .fence(let request):
            guard request.view == number else { return }
            evidence.fenceRequest = request
            plan.isStale = true
        case .prepare(let ballot, let intended):
            guard mayVote(intended.number, from: source) else { return }
            prepare(ballot, intended, from: source, now: now, using: &generator)
        case .prepareChange(let ballot, let intended, let change):
            guard mayVote(intended.number, from: source) else { return }
            prepare(ballot, intended, with: change, from: source, now: now, using: &generator)
        case .accept(let ballot, let proposed):
            guard mayVote(proposed.number, from: source) else { return }
            accept(ballot, proposed, from: source, now: now, using: &generator)
        case .promise(let number, let ballot, let accepted):
            guard answersProposal(number, ballot, from: source) else { return }
            conclude(proposer?.promise(accepted, from: source), now: now, using: &generator)
        case .accepted(let number, let ballot):
            guard answersProposal(number, ballot, from: source) else { return }
            conclude(proposer?.acceptance(from: source), now: now, using: &generator)
        case .outbid(let number, let ballot, let higher):
            guard answersProposal(number, ballot, from: source) else { return }
            schedule.observe(higher)
            conclude(.lost, now: now, using: &generator)
        case .disagree(let number, let ballot):
            guard answersProposal(number, ballot, from: source) else { return }
            effects.append(.opposed(number: number, by: source))
            let electors = electors
            let outcome = proposer?.disagreement(from: source, of: electors)
            if outcome == .waiting {
                proposer?.resendSooner(timing: configuration.timing, now: now)
            }
            conclude(outcome, now: now, using: &generator)
        }
    }

    /// Whether this node may vote on a view of the proposed number. If one of the two nodes has an
    /// older view, this method also sends or requests the newer one.
    private mutating func mayVote(_ proposed: UInt64, from source: NodeID) -> Bool {
        if let view, proposed <= number {
            send(.chosen(view), to: source)
            return false
        }
        if proposed > number + 1 {
            send(.have(writes.storedNumber), to: source)
            return false
        }
        guard !isVotingDisabled, search.singleNode == nil, !writes.isFull
        else { return false }
        guard let view else { return configuration.founders > 0 }
        return view.voters.contains(voterID) && view.voters.contains(source)
    }

    private func answersProposal(_ proposed: UInt64, _ ballot: Ballot, from source: NodeID) -> Bool
    {
        proposed == number + 1 && proposer?.ballot == ballot
            && (view?.voters.contains(source) ?? true)
    }

    private mutating func prepare(
        _ ballot: Ballot, _ intended: View, with change: StoreChange? = nil, from source: NodeID,
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        let agrees =
            source == configuration.id
            || (view.map {
                ViewRules.voterAgrees(
                    to: intended, after: $0, with: change, evidence: evidence, now: now)
            } ?? true)
        switch voter.prepare(ballot, agrees: agrees) {
        case .promise(let accepted):
            yield(to: source, now: now)
            write(
                then: .send(
                    .promise(number: voter.number, ballot, accepted: accepted), to: source),
                now: now, using: &generator)
        case .outbid(let higher):
            reply(.outbid(number: voter.number, ballot, by: higher), source, now, &generator)
        case .disagree:
            reply(.disagree(number: voter.number, ballot), source, now, &generator)
        case .accepted:
            break
        }
    }

    private mutating func accept(
        _ ballot: Ballot, _ proposed: View, from source: NodeID, now: Instant,
        using generator: inout some RandomNumberGenerator
    ) {
        switch voter.accept(ballot, proposed) {
        case .accepted:
            yield(to: source, now: now)
            write(
                then: .send(.accepted(number: voter.number, ballot), to: source),
                now: now, using: &generator)
        case .outbid(let higher):
            reply(.outbid(number: voter.number, ballot, by: higher), source, now, &generator)
        case .promise, .disagree:
            break
        }
    }

    /// Delays this node's own proposals, so that another proposer has time to finish. The other
    /// voters' disks may be as slow as this one.
    mutating func yield(to source: NodeID, now: Instant) {
        schedule.observe(voter.promised)
        if source != configuration.id {
            schedule.postpone(until: now.advanced(by: timing.stagger + writes.writeTime))
        }
    }

    mutating func reply(
        _ body: ViewMessage.Body, _ target: NodeID, _ now: Instant,
        _ generator: inout some RandomNumberGenerator
    ) {
        if target == configuration.id {
            deliver(body, from: target, now: now, using: &generator)
        } else {
            send(body, to: target)
        }
    }

    /// A server that a scaler launched decides itself whether it offers its vote, instead of leaving
    /// that to the voters. So all nodes see the same candidates, even if they run different versions.
    mutating func updateOffer(now: Instant) {
        guard configuration.isLaunched, let view else { return }
        let isNeeded = VoterSelection(evidence: evidence, now: now).needsLaunchedVoter(
            configuration.id, in: view)
        guard isNeeded != isOffering else { return }
        isOffering = isNeeded
        effects.append(.offer(disk: offeredDisk))
    }

    /// Whether a voter is present with the disk that has its promises.
    func isReachable(_ voter: VoterID) -> Bool {
        voter == voterID && !isVotingDisabled
            || voter.node != configuration.id && evidence.isPresent(voter.node)
                && evidence.member(voter.node)?.metadata.disk == voter.disk
    }

    mutating func updateMajority(now: Instant) {
        let sees = view?.voters.isQuorum { isReachable($0) } ?? false
        guard sees != seesMajority else { return }
        seesMajority = sees
        recovery.stalledSince = now
        effects.append(.majority(sees))
    }
}
