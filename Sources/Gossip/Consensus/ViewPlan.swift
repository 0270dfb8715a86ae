internal import Core

/// Decides, from one node's evidence, which view should come next and whether a proposed view is
/// acceptable.
struct ViewPlan {
    let evidence: Evidence
    let now: Instant

    /// The view that should follow `view`, or nil if nothing needs to change.
    func next(after view: View) -> View? {
        let present = evidence.present
        let servers = servers(after: view, of: present)
        let target = voters(after: view, of: present)
        let removed = view.voters.members.filter { !target.contains($0) }
        // Remove a dead voter before adding a new one. If the new one died too, the remaining
        // voters could be too few for a quorum.
        let added =
            view.voters.members.contains(where: isMissing)
            ? nil : target.first { !view.voters.contains($0) && !view.voters.contains($0.node) }
        let step = view.voters.step(
            adding: added, removing: removed.first(where: isGone) ?? removed.first)
        guard servers != view.servers || step != nil else { return nil }
        return View(
            number: view.number + 1, lineage: view.lineage, servers: servers,
            voters: step ?? view.voters)
    }

    /// The first view of a new cluster, with all members that are present. Returns nil if no member
    /// can vote.
    func founding(lineage: UInt64) -> View? {
        let candidates = evidence.present.compactMap { voter($0) }
        let voters = best(
            Voters.count(among: candidates.count), of: candidates, current: nil)
        guard !voters.isEmpty else { return nil }
        let servers = evidence.present.filter { $0.metadata.lineage == 0 }
            .compactMap { newcomer($0, state: .serving) }
        return View(
            number: 1, lineage: lineage, servers: Array(servers.prefix(GossipLimits.serversMax)),
            voters: Voters(voters))
    }

    /// Whether this node, as a voter, agrees that `proposal` follows `view`. This stops a wrong
    /// suspicion: the voter agrees to a removal only if its own evidence shows that the server is
    /// gone.
    func agrees(to proposal: View, after view: View) -> Bool {
        guard proposal.number == view.number + 1, proposal.lineage == view.lineage,
            view.voters.meets(proposal.voters)
        else { return false }
        for server in view.servers {
            let next = proposal.server(server.id)
            let stays = next?.instance == server.instance
            guard stays || isGone(server, from: view) else { return false }
            // A serving server owns rooms, so it must not return to warming.
            if stays, server.state != .warming, next?.state == .warming { return false }
        }
        let dropped = view.voters.members.filter { !proposal.voters.contains($0) }
        guard !dropped.allSatisfy(isGone) else { return true }
        let target = voters(after: view, of: evidence.present)
        return dropped.allSatisfy { isGone($0) || !target.contains($0) }
    }

    /// The next time at which the evidence about this view changes without any new event.
    func deadline(for view: View) -> Instant {
        let servers = view.servers.compactMap { evidence.gone($0.id, instance: $0.instance) }
        let voters = view.voters.members.compactMap { evidence.gone($0) }
        let gone = (servers + voters).filter { $0 > now }.min() ?? .never
        return min(gone, evidence.nextStable(after: now))
    }

    private func isGone(_ server: View.Server, from view: View) -> Bool {
        evidence.gone(server.id, instance: server.instance).map { $0 <= now } ?? false
            || evidence.member(server.id).map { !isOurs($0, view) } ?? false
    }

    private func isGone(_ voter: VoterID) -> Bool {
        evidence.gone(voter).map { $0 <= now } ?? false
    }

    /// Whether a voter is gone, or not present and so possibly gone.
    private func isMissing(_ voter: VoterID) -> Bool {
        isGone(voter) || !evidence.isPresent(voter.node)
    }

    private func servers(after view: View, of present: [Member]) -> [View.Server] {
        var servers = view.servers.filter { !isGone($0, from: view) }.map { server in
            var next = server
            let member = evidence.member(server.id)
            if let member, member.incarnation.instance == server.instance {
                switch member.metadata.state {
                case .draining: next.state = .draining
                case .ready: next.state = .serving
                case .joining, .warming: break
                }
            }
            return next
        }
        // Both lists are in ascending order of id.
        var staying = servers[...]
        for member in present {
            staying = staying.drop { $0.id < member.id }
            guard staying.first?.id != member.id, servers.count < GossipLimits.serversMax,
                member.status == .alive, isOurs(member, view)
            else { continue }
            if let server = newcomer(member, state: .warming) { servers.append(server) }
        }
        // If no server is serving, no server has rooms to copy, so the warming servers can serve at
        // once.
        if !servers.contains(where: { $0.state == .serving }) {
            for index in servers.indices where servers[index].state == .warming {
                servers[index].state = .serving
            }
        }
        return servers.sorted { $0.id < $1.id }
    }

    /// Whether the member can take part in this view. A member that has a view of another cluster
    /// adopts none of this one, so rooms that were assigned to it would never run.
    func isOurs(_ member: Member, _ view: View) -> Bool {
        member.metadata.lineage == view.lineage || member.metadata.lineage == 0
            || member.id == evidence.own
    }

    private func newcomer(_ member: Member, state: View.Server.State) -> View.Server? {
        let metadata = member.metadata
        guard metadata.modes.contains(.server), metadata.state != .draining else { return nil }
        return View.Server(
            id: member.id, instance: member.incarnation.instance, zone: metadata.zone,
            weight: metadata.capacity, state: state)
    }

    /// The voters that the view should have: present members, and current voters that are not yet
    /// known to be gone.
    private func voters(after view: View, of present: [Member]) -> [VoterID] {
        let staying = view.voters.members.filter { !isGone($0) && !isLeaving($0) }
        var stable: [VoterID] = []
        var unstable: [VoterID] = []
        for member in present where member.status == .alive && isOurs(member, view) {
            guard let voter = voter(member), !staying.contains(voter), !isGoneVoter(voter, in: view)
            else { continue }
            if evidence.stableFrom(member.id) <= now {
                stable.append(voter)
            } else {
                unstable.append(voter)
            }
        }
        let candidates = staying + stable
        guard candidates.contains(where: { !evidence.isLaunched($0.node) }) else {
            // Only servers that a scaler launched would remain. A member that is not stable yet is
            // a better voter than none.
            let all = candidates + unstable
            return best(Voters.count(among: all.count), of: all, current: view.voters)
        }
        // Keep voters that will be needed again as soon as a new member is stable.
        let kept = min(staying.count, Voters.count(among: candidates.count + unstable.count))
        return best(
            max(kept, Voters.count(among: candidates.count)), of: candidates, current: view.voters)
    }

    /// Whether the view still lists this node as a voter with a disk that the node has lost. The
    /// old entry must be removed first, since a view lists each node only once.
    private func isGoneVoter(_ candidate: VoterID, in view: View) -> Bool {
        view.voters.contains(candidate.node) && !view.voters.contains(candidate)
    }

    private func isLeaving(_ voter: VoterID) -> Bool {
        evidence.member(voter.node)?.metadata.state == .draining
    }

    private func voter(_ member: Member) -> VoterID? {
        let metadata = member.metadata
        guard metadata.disk != 0, metadata.state != .draining else { return nil }
        return VoterID(node: member.id, disk: metadata.disk)
    }

    /// The `size` best candidates. The order is: nodes with long-lived modes, then current voters,
    /// then the lowest id.
    ///
    /// A single voter that can stay is replaced only if it is a server that a scaler launched. To
    /// replace it, the cluster would pass through a pair of voters without a casting vote.
    private func best(_ size: Int, of candidates: [VoterID], current: Voters?) -> [VoterID] {
        let ranked = candidates.map { voter in
            (
                size == 1 ? (evidence.isLaunched(voter.node) ? 1 : 0) : rank(voter.node),
                current?.contains(voter) ?? false ? 0 : 1, voter
            )
        }
        return ranked.sorted { $0 < $1 }.prefix(size).map(\.2)
    }

    /// How likely it is that a node with these modes is removed soon; 0 is the least likely.
    /// Balancers stay, servers come and go, and servers that a scaler launched do so most often.
    private func rank(_ id: NodeID) -> Int {
        guard let modes = evidence.member(id)?.metadata.modes else { return 0 }
        if modes.isSuperset(of: .all) { return 0 }
        if modes.contains(.balancer) { return 1 }
        if modes.contains(.scaler) { return 2 }
        return evidence.isLaunched(id) ? 4 : 3
    }
}
