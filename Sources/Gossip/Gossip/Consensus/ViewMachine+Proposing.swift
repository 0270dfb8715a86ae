internal import Core

/// Proposing: this node plans the next view and runs the Paxos proposer.
extension ViewMachine {
    /// All nodes that may receive requests about the next view.
    var electors: [NodeID] {
        view.map { $0.voters.members.map(\.node) } ?? evidence.presentIDs
    }

    mutating func makePlan(
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        plan.isStale = false
        let planning = ViewPlan(evidence: evidence, now: now)
        updateOffer(now: now)
        guard let view else {
            let isEnough = evidence.present.count >= configuration.founders
            plan.view =
                configuration.founders > 0 && isEnough && search.singleNode == nil
                ? planning.founding(
                    lineage: .random(in: GossipLimits.lineageMin...(.max), using: &generator))
                : nil
            plan.deadline = .never
            return
        }
        if let own = evidence.member(configuration.id), let listed = view.instance(of: own.id),
            listed > own.incarnation.instance
        {
            effects.append(.adoptNewerInstance(listed))
        }
        plan.deadline = planning.deadline(for: view)
        plan.change = storeChanges.received.flatMap {
            ReplicaPlan(view: view, evidence: evidence, now: now).permits($0.change)
                ? $0.change : nil
        }
        plan.view =
            isVoter && !isVotingDisabled ? planning.next(after: view, with: plan.change) : nil
        if let planned = plan.view, !mayPropose(planned.voters, after: view.voters) {
            plan.view = keepingVoters(of: planned, after: view)
        }
        // A server that this node proposed to remove is present again, so the proposal is
        // withdrawn. In the second phase it has to continue, because other voters may have accepted
        // it already. The same applies to a recovery of the store that has timed out.
        if let proposer, case .preparing(let intended, _, _) = proposer.phase,
            proposer.change != nil && plan.change == nil
                || !ViewRules.voterAgrees(
                    to: intended, after: view, with: proposer.change, evidence: evidence, now: now)
        {
            giveUp(now: now, using: &generator)
        }
    }

    /// Whether this node may propose a change of the voters.
    ///
    /// A plan that was made without a quorum is out of date when it is chosen, because some of the
    /// missing voters have returned by then.
    ///
    /// After one voter has failed, another may have failed unnoticed. If that one got the casting
    /// vote, the others would be no quorum. So only the voter that gets it proposes this step.
    private func mayPropose(_ next: Voters, after voters: Voters) -> Bool {
        let stop = PlannedStop(evidence: evidence)
        guard voters.isQuorum(stop.canVote) else { return false }
        guard let casting = next.casting, casting != voters.casting, casting != configuration.id
        else { return true }
        return voters.members.allSatisfy {
            stop.canVote($0) || evidence.member($0.node)?.status == .left
        }
    }

    /// The plan with the voters of `view`. Nil if nothing else changes or was requested.
    private func keepingVoters(of plan: View, after view: View) -> View? {
        guard plan.servers != view.servers || plan.store != view.store || self.plan.change != nil
        else { return nil }
        return View(
            number: plan.number, lineage: plan.lineage, servers: plan.servers,
            voters: view.voters, store: plan.store)
    }

    mutating func propose(
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        schedule.deadline = .never
        guard let planned = plan.view, !isVotingDisabled, proposer == nil else {
            if plan.view == nil { schedule.cancel() }
            return
        }
        let due = schedule.dueTime(delay: delay(of: planned), now: now)
        // Another proposer waits for this node's disk. The end of the write is the next event.
        guard !writes.holdsAnswer(about: planned.number) else { return }
        guard now >= due, !writes.isFull else {
            schedule.deadline = max(due, now.advanced(by: .milliseconds(1)))
            return
        }
        guard let proposed = confirmedPart(planned, now: now) else {
            schedule.deadline = confirmations.nextRequest
            return
        }
        let round = schedule.nextRound(after: voter.promised)
        let electorate =
            view.map { Electorate.voters($0.voters) } ?? .founders(count: configuration.founders)
        proposer = Proposer(
            ballot: Ballot(round: round, proposer: configuration.id),
            electorate: electorate, view: proposed, change: plan.change)
        sendRequestToAll(now: now, using: &generator)
    }

    /// The part of the plan that can be proposed now. A new voter that has not confirmed the
    /// current view yet is left out. Returns nil if nothing else would change.
    private mutating func confirmedPart(_ plan: View, now: Instant) -> View? {
        guard let view, let newcomer = unconfirmedVoter(of: plan, now: now) else { return plan }
        requestConfirmation([newcomer], now: now)
        return keepingVoters(of: plan, after: view)
    }

    /// The node that would become a voter by this plan, if it has not confirmed recently that it is
    /// running and has the current view.
    private mutating func unconfirmedVoter(of plan: View, now: Instant) -> NodeID? {
        guard let view else { return nil }
        let newcomer = plan.voters.members.first { !view.voters.contains($0) }
        guard let newcomer, newcomer.node != configuration.id else { return nil }
        return confirmations.hasConfirmedRecently(newcomer.node, within: timing.silence, now: now)
            ? nil : newcomer.node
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
        let isUrgent = removes || view.map { $0.voters != plan.voters } ?? false
        // Commits wait for a change of the replicas.
        let isAwaited =
            self.plan.change != nil
            || view.map { $0.store?.replicas != plan.store?.replicas } ?? false
        return timing.stagger * rank + (isUrgent || isAwaited ? .zero : timing.batching)
    }

    /// Sends the current request to these voters. While a cluster is being founded, the list of
    /// voters grows as more nodes join.
    mutating func sendRequest(
        to voters: [NodeID], now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        guard let request = proposer?.request else { return }
        let deadline = now.advanced(by: timing.resend)
        proposer?.resendDeadline = deadline
        for id in voters {
            if id == configuration.id {
                deliver(request, from: id, now: now, using: &generator)
            } else {
                send(request, to: id)
            }
        }
    }

    /// The other voters receive the request first. The fastest quorum may then not have to wait for
    /// this node's own disk.
    private mutating func sendRequestToAll(
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        let others = electors.filter { $0 != configuration.id }
        sendRequest(to: others + [configuration.id], now: now, using: &generator)
    }

    /// Repeats the current request to a voter that had an older view and so could not answer it.
    mutating func resendRequest(_ voter: NodeID) {
        guard let proposer, electors.contains(voter), !proposer.answered.contains(voter) else {
            return
        }
        send(proposer.request, to: voter)
    }

    /// Continues after an answer to this node's proposal.
    mutating func conclude(
        _ outcome: Proposer.Outcome?, now: Instant,
        using generator: inout some RandomNumberGenerator
    ) {
        switch outcome {
        case nil, .waiting:
            break
        case .promised:
            sendRequestToAll(now: now, using: &generator)
        case .chosen(let chosen):
            learn(chosen, now: now)
            for id in evidence.presentIDs where id != configuration.id {
                send(.chosen(chosen), to: id)
            }
        case .lost:
            giveUp(now: now, using: &generator)
        case .rejected:
            giveUp(now: now, using: &generator)
            schedule.recordRejection(timing: timing, now: now)
        }
    }

    private mutating func giveUp(
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        proposer = nil
        schedule.backOff(timing: timing, now: now, using: &generator)
    }
}
