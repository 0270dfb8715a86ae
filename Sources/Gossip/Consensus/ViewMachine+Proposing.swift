internal import Core

/// Proposing: this node plans the next view and runs the Paxos proposer.
extension ViewMachine {
    /// All nodes that may receive requests about the next view.
    var electors: [NodeID] {
        view.map { $0.voters.members.map(\.node) } ?? evidence.presentIDs
    }

    /// Carries out everything that is due at `now`.
    mutating func settle(now: Instant, using generator: inout some RandomNumberGenerator) {
        noteMajority()
        if now >= evidenceDeadline { isPlanStale = true }
        if isPlanStale { makePlan(now: now, using: &generator) }
        propose(now: now, using: &generator)
        handOver(now: now)
        if now >= resendDeadline, let proposer {
            self.proposer?.repeats += 1
            // Until this node's own promise is on disk, no other node may receive this ballot.
            let missing = electors.filter { !proposer.answered.contains($0) }
            ask(proposer.isUnderWay ? missing : [], now: now, using: &generator)
        }
        if now >= gossipDeadline { gossip(now: now, using: &generator) }
    }

    /// Continues after an answer to this node's proposal.
    mutating func conclude(
        _ outcome: Proposer.Outcome?, now: Instant,
        using generator: inout some RandomNumberGenerator
    ) {
        switch outcome {
        case nil, .waiting:
            break
        case .underWay:
            ask(electors.filter { $0 != configuration.id }, now: now, using: &generator)
        case .settled:
            // The other voters receive the request first. The fastest quorum may then not have to
            // wait for this node's own disk.
            let others = electors.filter { $0 != configuration.id }
            ask(others + [configuration.id], now: now, using: &generator)
        case .chosen(let chosen):
            learn(chosen, now: now)
            for id in evidence.presentIDs where id != configuration.id {
                send(.chosen(chosen), to: id)
            }
        case .lost:
            giveUp(now: now, using: &generator)
        case .rejected:
            giveUp(now: now, using: &generator)
            notBefore = now.advanced(by: doubt(rejections))
            rejections += 1
        }
    }

    /// How long to wait before voters that disagreed receive the request again. The first eight
    /// repetitions use the shortest time.
    func doubt(_ times: Int) -> Duration {
        min(timing.resend, timing.doubt * (1 << min(max(0, times - 8), 16)))
    }

    private mutating func giveUp(
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        proposer = nil
        resendDeadline = .never
        let factor = Int64.random(in: 1_000...4_000, using: &generator)
        notBefore = now.advanced(by: timing.backoff * factor / 1_000)
    }

    /// Sends the current request to these voters. While a cluster is being founded, the list of
    /// voters grows as more nodes join.
    private mutating func ask(
        _ voters: [NodeID], now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        guard let request = proposer?.request else { return }
        resendDeadline = now.advanced(by: timing.resend)
        for id in voters {
            if id == configuration.id {
                deliver(request, from: id, now: now, using: &generator)
            } else {
                send(request, to: id)
            }
        }
    }

    private mutating func noteMajority() {
        let sees =
            view?.voters.isQuorum { voter in
                voter == me && !isVotingDisabled
                    || voter.node != configuration.id && evidence.isPresent(voter.node)
                        && evidence.member(voter.node)?.metadata.disk == voter.disk
            } ?? false
        guard sees != seesMajority else { return }
        seesMajority = sees
        effects.append(.majority(sees))
    }

    private mutating func makePlan(
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        isPlanStale = false
        let planning = ViewPlan(evidence: evidence, now: now)
        updateOffer(by: planning)
        guard let view else {
            let isEnough = evidence.present.count >= configuration.founders
            plan =
                configuration.founders > 0 && isEnough && singleNode == nil
                ? planning.founding(
                    lineage: .random(in: GossipLimits.lineageMin...(.max), using: &generator))
                : nil
            evidenceDeadline = .never
            return
        }
        if let own = evidence.member(configuration.id), let server = view.server(own.id),
            server.instance > own.incarnation.instance
        {
            effects.append(.outlive(server.instance))
        }
        evidenceDeadline = planning.deadline(for: view)
        plan = isVoter && !isVotingDisabled ? planning.next(after: view) : nil
        // A server that this node proposed to remove is present again, so the proposal is
        // withdrawn. In the second phase it has to continue, because other voters may have accepted
        // it already.
        if let proposer, case .preparing(let intended, _, _) = proposer.phase,
            !planning.agrees(to: intended, after: view)
        {
            giveUp(now: now, using: &generator)
        }
    }

    private mutating func propose(
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        proposalDeadline = .never
        guard let plan, !isVotingDisabled, proposer == nil else {
            if plan == nil { wantedSince = nil }
            return
        }
        let since = wantedSince ?? now
        wantedSince = since
        let due = max(notBefore, since.advanced(by: delay(of: plan)))
        guard now >= due, unwritten.count < GossipLimits.unwrittenMax else {
            proposalDeadline = max(due, now.advanced(by: .milliseconds(1)))
            return
        }
        guard let proposed = proven(plan, now: now) else {
            proposalDeadline = holders.deadline
            return
        }
        highestRound = max(highestRound, voter.promised.round) + 1
        let electorate =
            view.map { Electorate.voters($0.voters) } ?? .founders(count: configuration.founders)
        proposer = Proposer(
            ballot: Ballot(round: highestRound, proposer: configuration.id),
            electorate: electorate, view: proposed)
        ask([configuration.id], now: now, using: &generator)
    }

    /// The part of the plan that can be proposed now. A new voter that has not confirmed the
    /// current view yet is left out. Returns nil if nothing else would change.
    private mutating func proven(_ plan: View, now: Instant) -> View? {
        guard let view, let newcomer = unprovenVoter(of: plan, now: now) else { return plan }
        askForHold([newcomer], now: now)
        guard plan.servers != view.servers else { return nil }
        return View(
            number: plan.number, lineage: plan.lineage, servers: plan.servers,
            voters: view.voters)
    }

    /// How long this node waits before it proposes: the present voter with the lowest id goes
    /// first.
    private func delay(of plan: View) -> Duration {
        let rank = electors.count { evidence.isPresent($0) && $0 < configuration.id }
        // Both lists are in ascending order of id.
        var planned = plan.servers[...]
        let removes =
            view?.servers.contains { server in
                planned = planned.drop { $0.id < server.id }
                return planned.first?.id != server.id
            } ?? (configuration.founders == 1)
        // While the set of voters is being changed step by step, the loss of a single voter may
        // prevent every further change. So these views are proposed without delay.
        let isHurried = removes || view.map { $0.voters != plan.voters } ?? false
        return timing.stagger * rank + (isHurried ? .zero : timing.settling)
    }

    /// Sends the number of this node's view to a random member. The receiver takes it as
    /// confirmation that this node has the view on disk.
    private mutating func gossip(
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        gossipDeadline = now.advanced(by: view == nil ? timing.gossipJoining : timing.gossip)
        guard !isVotingDisabled else { return }
        let others = evidence.presentIDs.filter { $0 != configuration.id }
        if let target = others.randomElement(using: &generator) {
            send(.have(heldNumber), to: target)
        }
    }
}
