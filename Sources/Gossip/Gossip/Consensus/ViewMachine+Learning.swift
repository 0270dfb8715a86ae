internal import Core

/// Learning: how this node adopts agreed views and passes them on.
extension ViewMachine {
    /// Adopts an agreed view if it is newer and belongs to the same cluster.
    mutating func learn(_ newer: View, now: Instant) {
        guard ViewRules.mayReplace(view, by: newer) else { return }
        adopt(newer, now: now)
    }

    /// Replaces the current view by `newer` without checking number or lineage.
    mutating func adopt(_ newer: View, now: Instant) {
        // Only the view that removes this node from the voters must be confirmed: the voters that
        // decide a later view have that one on disk. Before the first view, all founders are
        // voters.
        let wasVoter = isVoter || view == nil && configuration.founders > 0
        if view == nil { evidence.recordFounding(now: now) }
        search.end()
        view = newer
        confirmations = ViewConfirmations(areAwaited: wasVoter && !isVoter)
        voter = Voter(number: newer.number + 1)
        proposer = nil
        recovery.consent = nil
        recovery.stalledSince = now
        endStoreChanges(with: newer)
        schedule.restart(now: now)
        expectServers(now: now)
        // It is useless to wait for a disk that takes longer than the limit.
        let wait = writes.writeTime > timing.diskWaitMax ? .zero : timing.diskWaitMax
        writes.installDeadline = min(writes.installDeadline, now.advanced(by: wait))
        write(then: .install(newer))
    }

    /// Puts a view in force. This normally happens once the view is on disk, so that no crash takes
    /// the node back to an older one. After `ViewTiming.diskWaitMax` it happens without the disk,
    /// since rooms wait for the slowest node.
    mutating func install(_ view: View) {
        if view.number == number { writes.installDeadline = .never }
        guard view.number > (installed?.number ?? 0) else { return }
        installed = view
        effects.append(.install(view))
    }

    mutating func expectServers(now: Instant) {
        evidence.expect(view?.nodes ?? [], now: now)
        if let view { evidence.departed.observe(view, wait: timing.departure, now: now) }
        plan.isStale = true
    }

    /// Continues the stored single-node cluster.
    ///
    /// This happens when no other cluster's view arrived in time. It also happens when another node
    /// has a view of the same cluster: view numbers that were decided already must not be decided
    /// again.
    mutating func resumeSingleNodeCluster(now: Instant) {
        guard let singleNode = search.singleNode else { return }
        search.end()
        view = singleNode.view
        voter = singleNode.voter
        writes.storedNumber = singleNode.view.number
        install(singleNode.view)
        expectServers(now: now)
    }

    /// Founds the cluster again if it can't ever choose a view without the ended servers, and no
    /// other member is present. This applies to a cluster of this node and launched servers only:
    /// in a view that release 0.1.0 stored, launched servers can be the majority of the voters.
    ///
    /// The new view gets a lineage of its own. If another node still has a later view of the old
    /// cluster, the two clusters stay separate, and no room runs in both.
    mutating func refound(
        without ended: Set<NodeID>, now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        guard let view, !isVotingDisabled, configuration.founders == 1,
            evidence.presentIDs == [configuration.id], !view.voters.isQuorum({ $0 == voterID }),
            view.voters.members.allSatisfy({ $0 == voterID || ended.contains($0.node) })
        else { return }
        let planned = ViewPlan(evidence: evidence, now: now).next(after: view) ?? view
        effects.append(.refounded(after: view.number))
        adopt(
            View(
                number: view.number + 1,
                lineage: .random(in: GossipLimits.lineageMin...(.max), using: &generator),
                servers: planned.servers, voters: Voters([voterID]), store: planned.store),
            now: now)
    }

    /// Sends the number of this node's view to a random member. The receiver takes it as
    /// confirmation that this node has the view on disk.
    mutating func gossip(
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        viewGossip.deadline = now.advanced(by: view == nil ? timing.gossipJoining : timing.gossip)
        reportEndedServers()
        guard !isVotingDisabled else { return }
        let others = evidence.presentIDs.filter { $0 != configuration.id }
        if let target = others.randomElement(using: &generator) {
            send(.have(writes.storedNumber), to: target)
        }
    }

    /// While this node is draining, sends the view that removed its vote to the voters of that
    /// view, until a quorum has it on disk.
    mutating func passOnLastView(now: Instant) {
        confirmations.deadline = .never
        guard confirmations.areAwaited, let view else { return }
        let unconfirmed = view.voters.members.map(\.node).filter { !confirmations.hasConfirmed($0) }
        guard !view.voters.isQuorum({ confirmations.hasConfirmed($0.node) }) else {
            confirmations.areAwaited = false
            return
        }
        guard evidence.member(configuration.id)?.metadata.state == .draining else { return }
        requestConfirmation(unconfirmed, now: now)
        confirmations.deadline = confirmations.nextRequest
    }

    /// Sends the current view to these nodes. Each of them replies once it has the view on disk.
    mutating func requestConfirmation(_ ids: [NodeID], now: Instant) {
        guard let view, confirmations.startRequest(timing: timing, now: now) else { return }
        for id in ids where id != configuration.id { send(.chosen(view), to: id) }
    }
}
