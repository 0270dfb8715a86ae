internal import Core

/// Decides, from one node's evidence, which nodes should be voters (docs/decisions/membership.md#who-votes).
struct VoterSelection {
    let evidence: Evidence
    let now: Instant

    private var stop: PlannedStop { PlannedStop(evidence: evidence) }
    private var spread: VoterSpread { VoterSpread(evidence: evidence) }

    /// The voters of the first view.
    func founding() -> [VoterID] {
        let candidates = evidence.present.compactMap { voter($0) }
        return best(
            Voters.count(among: candidates.count), of: candidates, after: nil)
    }

    /// The voters of the next view: one step towards the desired ones. Nil if nothing needs to change.
    func step(after view: View, of present: [Member]) -> Voters? {
        let target = desired(after: view, of: present)
        let removed = view.voters.members.filter { !target.contains($0) }
        // Remove a dead voter before adding a new one. If the new one died too, the remaining
        // voters could be too few for a quorum.
        let lacksVoter = view.voters.members.contains(where: isMissing)
        // Until a missing voter is back or gone, the quorum may need each of the others. A stopping voter
        // can't wait for that, so it may go by a step that keeps a quorum present and on disks.
        let mustWait = lacksVoter && !removed.isEmpty && !removed.contains(where: isGone)
        let isUrgent = view.voters.members.contains { stop.isStopping($0) && stop.canVote($0) }
        if mustWait, !isUrgent { return nil }
        let newcomers = lacksVoter ? [] : target.filter { !view.voters.contains($0.node) }
        let added = newcomers.first { !evidence.isDiskLate($0.node) } ?? newcomers.first
        if let next = stop.step(from: view.voters, towards: target, adding: added, isGone: isGone) {
            return next
        }
        guard !mustWait else { return nil }
        return view.voters.step(
            adding: added, removing: removed.first(where: isGone) ?? removed.first,
            avoiding: { stop.avoids($0, of: view.voters, towards: target) })
    }

    /// The voters that the view should have: present members, and current voters that are not yet
    /// known to be gone.
    func desired(after view: View, of present: [Member]) -> [VoterID] {
        let staying = view.voters.members.filter {
            !isGone($0) && !stop.isStopping($0) && !evidence.isIncompatible($0.node, in: view)
        }
        var stable: [VoterID] = []
        var unstable: [VoterID] = []
        for member in present
        where member.status == .alive && evidence.mayTakePart(member, in: view) {
            guard let voter = voter(member), !staying.contains(voter),
                !isListedWithLostDisk(voter, in: view), !view.fences(member.id)
            else { continue }
            if evidence.stableFrom(member.id) <= now, isReached(member, among: present) {
                stable.append(voter)
            } else {
                unstable.append(voter)
            }
        }
        if let last = stop.lastVoters(
            after: view, of: present, candidates: staying + stable + unstable)
        {
            return last
        }
        let others = (staying + stable).count { !evidence.isLaunched($0.node) }
        guard others > 0 else {
            // A stop can't wait until a new node is stable.
            let heirs = unstable.filter { !evidence.isLaunched($0.node) }
            if !heirs.isEmpty,
                view.voters.members.contains(where: {
                    stop.isStopping($0) && !evidence.isLaunched($0.node)
                })
            {
                return best(1, of: heirs, after: view)
            }
            // Only servers that a scaler launched would remain. A member that is not stable yet is
            // a better voter than none, but a voter that stays can wait until it is stable.
            let all = staying + stable + (staying.isEmpty ? unstable : [])
            return best(Voters.count(among: all.count), of: all, after: view)
        }
        // An offer of a launched server may count on members that have crashed or begun to stop
        // since. Accept only as many offers as leave the other voters a majority.
        let candidates = staying + stable
        let accepted = min(candidates.count, 2 * others - 1)
        // Of a pair that shrinks, the casting voter stays. The other way leads over a pair without
        // a casting vote.
        if accepted == 2, unstable.isEmpty, candidates == view.voters.members,
            let casting = candidates.first(where: { $0.node == view.voters.casting }),
            !evidence.isLaunched(casting.node)
        {
            return [casting]
        }
        // Keep voters that will be needed again as soon as a new member is stable.
        let kept = min(staying.count, accepted, Voters.count(among: accepted + unstable.count))
        // Another voter may count that member as stable already, and the two would undo each other's views.
        if kept == staying.count, kept > Voters.count(among: accepted),
            unstable.contains(where: { evidence.stableFrom($0.node) > now })
        {
            return staying
        }
        return best(max(kept, Voters.count(among: accepted)), of: candidates, after: view)
    }

    /// Whether a launched server should offer its vote. It should if the nodes that no scaler
    /// launched are too few to survive the loss of one, but are still a majority of the voters
    /// without this server. It also should if the voters need it for their spread.
    func needsLaunchedVoter(_ id: NodeID, in view: View) -> Bool {
        let isVoter = view.voters.contains(id)
        let present = evidence.present
        let candidates = present.filter { member in
            member.metadata.mayEnterView && evidence.mayTakePart(member, in: view)
                && (view.voters.contains(member.id)
                    || !view.fences(member.id) && isReached(member, among: present))
        }
        let others = candidates.count { !$0.isLaunched && $0.metadata.disk != 0 }
        guard others > 0 else { return isVoter }
        let launched = candidates.filter(\.isLaunched).map(\.id)
        let size = Voters.count(among: others, launched: launched.count)
        // Current voters come first, then the lowest ids.
        let ranked =
            launched.filter { view.voters.contains($0) }
            + launched.filter { !view.voters.contains($0) }
        if ranked.prefix(max(0, size - others)).contains(id) { return true }
        // Only a launched server's own offer names its disk, and the choice does not depend on it.
        let possible = candidates.compactMap { member in
            member.isLaunched
                ? view.voters.members.first { $0.node == member.id }
                    ?? VoterID(node: member.id, disk: .max) : voter(member)
        }
        let chosen = spread.voters(size, of: ranking(possible, for: size, after: view))
        if chosen?.contains(where: { $0.node == id }) == true { return true }
        // While another voter is missing or has lost its disk, this server may be needed to replace it.
        return isVoter && !view.voters.members.allSatisfy(stop.canVote)
    }

    /// Whether the other nodes can reach a member, as far as its record shows. They can't reach a
    /// loopback address from another machine.
    private func isReached(_ member: Member, among present: [Member]) -> Bool {
        guard !member.metadata.isUnlinkedServer else { return false }
        guard member.address.isLoopback else { return true }
        let addresses = present.lazy.map(\.address).filter { !$0.isLoopback }
        guard let first = addresses.first else { return true }
        return addresses.allSatisfy(first.hasHost)
    }

    func isGone(_ voter: VoterID) -> Bool {
        // A voter that has left without a disk can't return, so there is nothing to wait for.
        if voter.isVolatile, evidence.member(voter.node)?.status == .left { return true }
        return evidence.gone(voter).map { $0 <= now } ?? false
    }

    /// Whether a voter is gone, or not present and so possibly gone.
    private func isMissing(_ voter: VoterID) -> Bool {
        isGone(voter) || !evidence.isPresent(voter.node)
    }

    /// Whether the view still lists this node as a voter with a disk that the node has lost. The
    /// old entry must be removed first, since a view lists each node only once.
    private func isListedWithLostDisk(_ candidate: VoterID, in view: View) -> Bool {
        view.voters.contains(candidate.node) && !view.voters.contains(candidate)
    }

    private func voter(_ member: Member) -> VoterID? {
        let metadata = member.metadata
        guard metadata.disk != 0, metadata.mayEnterView else { return nil }
        return VoterID(node: member.id, disk: metadata.disk)
    }

    /// The `size` best candidates, or fewer if only those can be spread.
    private func best(_ size: Int, of candidates: [VoterID], after view: View?) -> [VoterID] {
        let ranked = ranking(candidates, for: size, after: view)
        return spread.voters(size, of: ranked) ?? Array(ranked.prefix(size))
    }

    /// Sorts the candidates for `size` votes: nodes with long-lived modes, then current voters,
    /// then disks that answer, then the lowest id. A late disk causes no change of the voters, but
    /// its vote goes first when they become fewer.
    ///
    /// In a regional view, an even spread over regions and zones comes first.
    ///
    /// A single voter that can stay is replaced only if it is a server that a scaler launched. To
    /// replace it, the cluster would pass through a pair of voters without a casting vote.
    private func ranking(_ candidates: [VoterID], for size: Int, after view: View?) -> [VoterID] {
        let isShrinking = size < view?.voters.members.count ?? 0
        func standing(_ voter: VoterID) -> Int {
            let isLate = evidence.isDiskLate(voter.node)
            if view?.voters.contains(voter) == true, !isLate || !isShrinking { return 0 }
            return isLate ? 2 : 1
        }
        let ranked = candidates.map { voter in
            (
                size == 1 ? (evidence.isLaunched(voter.node) ? 1 : 0) : rank(voter.node),
                standing(voter), voter
            )
        }
        let sorted = ranked.sorted { $0 < $1 }.map(\.2)
        guard view?.isRegional == true else { return sorted }
        return interleave(interleave(sorted, by: \.name), by: \.region)
    }

    /// Puts the best candidate of each group first, then the second best of each, and so on.
    /// Launched servers stay last.
    private func interleave(_ sorted: [VoterID], by group: (NodeLocation) -> String) -> [VoterID] {
        var counts: [String: Int] = [:]
        let ranked = sorted.enumerated().map { position, voter in
            let name = evidence.member(voter.node).map { group($0.metadata.location) } ?? ""
            counts[name, default: 0] += 1
            return (evidence.isLaunched(voter.node) ? 1 : 0, counts[name, default: 0], position)
        }
        return ranked.sorted { $0 < $1 }.map { sorted[$0.2] }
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
