internal import Core

/// Decides, from one node's evidence, which nodes should be voters (docs/decisions/membership.md#who-votes).
///
/// A stop or a failure never lowers their number. A missing voter stays listed until it returns, until an
/// operator retires it, or until a node of the same or a better `Lifetime` takes its place.
struct VoterSelection {
    /// How long a node's vote lasts. The voters with the best lifetime are a quorum of every view, and the
    /// others only bring two of them up to three. So no power cut and no stop of all nodes needs an operator.
    enum Lifetime: Comparable {
        /// The node has a state directory, and is the same voter after a restart.
        case disk
        case process
        /// A scaler has launched the server, and may end it at any time.
        case launched
    }

    let evidence: Evidence
    let now: Instant

    /// The voters of the first view.
    func founding() -> [VoterID] {
        best(of: evidence.present.compactMap(voter), atLeast: 1, after: nil)
    }

    /// The voters of the view after `view`. Nil if they stay as they are.
    func next(after view: View, of present: [Member]) -> Voters? {
        // A voter that has just become silent is either back or gone in a moment.
        guard view.voters.members.allSatisfy({ evidence.isPresent($0.node) || isGone($0) }),
            view.voters.isQuorum(canVote)
        else { return nil }
        let next = Voters(desired(after: view, of: present, isAdmitted: isStable))
        guard next != view.voters, next.isQuorum(canVote) else { return nil }
        // For a moment, voters may differ in their evidence, and would undo each other's choice.
        let isNeeded =
            isGain(next.members, over: view)
            || view.voters.members.contains { isRetired($0, in: view) }
        guard isNeeded || evidence.nextVoterSwap <= now else { return nil }
        invariant(
            !view.voters.members.allSatisfy { !isRetired($0, in: view) }
                || view.voters.members.allSatisfy(isWorking)
                || next.members.count >= Voters.count(among: view.voters.members.count),
            "a stop or a failure never lowers the number of voters")
        return next
    }

    /// The members whose votes will let the cluster survive more failures, also those that are not stable yet.
    func awaited(in view: View) -> [NodeID] {
        let desired = desired(after: view, of: evidence.present) { _ in true }
        guard isGain(desired, over: view) else { return [] }
        return desired.filter { !view.voters.contains($0) }.map(\.node)
    }

    private func isGain(_ voters: [VoterID], over view: View) -> Bool {
        voters.count(where: isWorking) > view.voters.members.count(where: isWorking)
    }

    /// - Parameter isAdmitted: whether a member that is no voter may become one.
    private func desired(after view: View, of present: [Member], isAdmitted: (Member) -> Bool)
        -> [VoterID]
    {
        let listed = view.voters.members.filter { !isRetired($0, in: view) }
        // If the last voter stops, it can't wait for a new node.
        let isUrgent = !listed.contains(where: isWorking)
        let newcomers = present.filter { member in
            guard member.status == .alive, member.metadata.diskPace != .hung,
                evidence.mayTakePart(member, in: view),
                !view.cordons(member.id)
            else { return false }
            // A voter that is back with another disk replaces its former self at once.
            return view.voters.contains(member.id)
                || isReachable(member, among: present) && (isUrgent || isAdmitted(member))
        }.compactMap(voter).filter { !listed.contains($0) }
        let staying = listed.filter { voter in !newcomers.contains { $0.node == voter.node } }
        let countMin = listed.allSatisfy(isWorking) ? 1 : Voters.count(among: listed.count)
        return best(of: staying + newcomers, atLeast: countMin, after: view)
    }

    private func best(of candidates: [VoterID], atLeast countMin: Int, after view: View?)
        -> [VoterID]
    {
        guard let longest = candidates.map(lifetime).min() else { return [] }
        let working = candidates.filter(isWorking)
        let lasting = working.count { lifetime($0) == longest }
        let count = max(countMin, Voters.count(among: lasting, others: working.count - lasting))
        let ranked = ranking(candidates, for: count, after: view)
        let spread = VoterSpread(evidence: evidence, isWorking: isWorking)
            .voters(count, atLeast: countMin, of: ranked) { lifetime($0) == longest }
        return spread ?? Array(ranked.prefix(count))
    }

    // MARK: Evidence about one node

    private func voter(_ member: Member) -> VoterID? {
        let metadata = member.metadata
        guard metadata.disk != 0, metadata.mayEnterView else { return nil }
        return VoterID(node: member.id, disk: metadata.disk)
    }

    private func lifetime(_ voter: VoterID) -> Lifetime {
        evidence.isLaunched(voter.node) ? .launched : voter.isVolatile ? .process : .disk
    }

    private func isGone(_ voter: VoterID) -> Bool {
        evidence.gone(voter).map { $0 <= now } ?? false
    }

    /// Whether the voter takes part in the next decision.
    private func canVote(_ voter: VoterID) -> Bool {
        evidence.isPresent(voter.node) && evidence.member(voter.node)?.metadata.disk == voter.disk
    }

    /// Whether the voter can vote, and is not about to stop.
    private func isWorking(_ voter: VoterID) -> Bool {
        canVote(voter) && evidence.member(voter.node)?.metadata.mayEnterView == true
    }

    /// The only voter takes the quorum with it if it stops without a disk, so any node is better.
    private func isRetired(_ voter: VoterID, in view: View) -> Bool {
        evidence.isRetired(voter.node)
            || view.voters.members == [voter] && voter.isVolatile && !isWorking(voter)
    }

    private func isStable(_ member: Member) -> Bool { evidence.stableFrom(member.id) <= now }

    /// Whether the other nodes can reach a member, as far as its record shows. They can't reach a
    /// loopback address from another machine.
    private func isReachable(_ member: Member, among present: [Member]) -> Bool {
        guard !member.metadata.isUnlinkedServer else { return false }
        guard member.address.isLoopback else { return true }
        let addresses = present.lazy.map(\.address).filter { !$0.isLoopback }
        guard let first = addresses.first else { return true }
        return addresses.allSatisfy(first.hasHost)
    }

    // MARK: Ranking

    /// Sorts the candidates for `count` votes by their lifetime, and the working ones first. Then follow,
    /// in this order: an even spread over regions and zones if the view is regional, long-lived modes,
    /// current voters, disks that answer, and the lowest id.
    ///
    /// A late disk causes no change of the voters, but its vote goes first when they become fewer. The mode
    /// does not move a single vote, since one voter survives no failure anyway.
    private func ranking(_ candidates: [VoterID], for count: Int, after view: View?) -> [VoterID] {
        let isShrinking = count < view?.voters.members.count ?? 0
        func rank(_ voter: VoterID) -> (Int, Int, VoterID) {
            let isLate = evidence.isDiskLate(voter.node)
            let stays = view?.voters.contains(voter) == true && !(isLate && isShrinking)
            return (count == 1 ? 0 : modeRank(voter.node), stays ? 0 : isLate ? 2 : 1, voter)
        }
        func sortedByUse(_ voters: [VoterID]) -> [VoterID] {
            let keys = voters.enumerated().map { (lifetime($1), isWorking($1) ? 0 : 1, $0) }
            return keys.sorted { $0 < $1 }.map { voters[$0.2] }
        }
        let ranked = sortedByUse(candidates.map(rank).sorted { $0 < $1 }.map(\.2))
        guard view?.isRegional == true else { return ranked }
        return sortedByUse(interleave(interleave(ranked, by: \.name), by: \.region))
    }

    /// Puts the best candidate of each group first, then the second best of each, and so on.
    private func interleave(_ sorted: [VoterID], by group: (NodeLocation) -> String) -> [VoterID] {
        var counts: [String: Int] = [:]
        let ranked = sorted.enumerated().map { position, voter in
            let name = evidence.member(voter.node).map { group($0.metadata.location) } ?? ""
            counts[name, default: 0] += 1
            return (counts[name, default: 0], position)
        }
        return ranked.sorted { $0 < $1 }.map { sorted[$0.1] }
    }

    /// How likely it is that a node with these modes is removed soon; 0 is the least likely.
    private func modeRank(_ id: NodeID) -> Int {
        guard let modes = evidence.member(id)?.metadata.modes else { return 0 }
        if modes.isSuperset(of: .all) { return 0 }
        if modes.contains(.balancer) { return 1 }
        return modes.contains(.scaler) ? 2 : 3
    }
}
