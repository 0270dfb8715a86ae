/// Chooses voters so that of three or more machines, zones or regions, none has half of the votes
/// (docs/decisions/membership.md#spread-of-the-votes).
///
/// It takes the candidates in their order, and skips each one whose group is full. Machines lie
/// within zones, and zones within regions. Limits on such nested groups form a laminar matroid, so
/// this greedy choice finds enough voters whenever any choice does (Edmonds 1971). For the same
/// reason it has as many voters with a state directory as possible, because these come first.
///
/// With a, b and c on one machine, d on a second and e on a third, five voters would allow two for
/// each machine, which gives only a, b, d and e. So there are three voters: a, d and e.
struct VoterSpread {
    let evidence: Evidence

    /// Of two groups, one always has at least half of the votes.
    private static let groupsMin = 3

    /// Returns `size` voters, or three if only three can be spread. Nil if no choice is spread.
    ///
    /// - Parameter ranked: the candidates, the best one first.
    func voters(_ size: Int, of ranked: [VoterID]) -> [VoterID]? {
        guard size >= Self.groupsMin else { return nil }
        var domains = FailureDomain.allCases.filter { domain in
            Set(ranked.compactMap { group(of: $0, domain) }).count >= Self.groupsMin
        }
        let durable = ranked.filter(isDurable)
        let order = durable + ranked.filter { !isDurable($0) }
        // A cluster that would return after a power cut must not give that up for a better spread.
        let needsDisks = 2 * ranked.prefix(size).count(where: isDurable) > size
        while !domains.isEmpty {
            for count in [size, Self.groupsMin] {
                let chosen = choose(count, of: order, over: domains)
                let lasting = chosen.count {
                    needsDisks ? isDurable($0) : !evidence.isLaunched($0.node)
                }
                if chosen.count == count, 2 * lasting > count { return chosen }
            }
            domains.removeLast()
        }
        return nil
    }

    private func choose(_ count: Int, of order: [VoterID], over domains: [FailureDomain])
        -> [VoterID]
    {
        var chosen: [VoterID] = []
        for candidate in order where chosen.count < count {
            let fits = domains.allSatisfy { domain in
                guard let name = group(of: candidate, domain) else { return true }
                return 2 * (chosen.count { group(of: $0, domain) == name } + 1) < count
            }
            if fits { chosen.append(candidate) }
        }
        return chosen
    }

    private func group(of voter: VoterID, _ domain: FailureDomain) -> String? {
        evidence.member(voter.node).flatMap { domain.name(of: $0.metadata) }
    }

    private func isDurable(_ voter: VoterID) -> Bool {
        !voter.isVolatile && !evidence.isLaunched(voter.node)
    }
}
