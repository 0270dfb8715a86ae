/// Chooses voters so that no machine, zone or region has half of the votes, if there are three or more of its kind
/// (docs/decisions/membership.md#spread-of-the-votes).
///
/// It takes the candidates in their order, and skips each one whose group is full. Machines lie
/// within zones, and zones within regions. Limits on such nested groups form a laminar matroid, so
/// this greedy choice finds enough voters whenever any choice does (Edmonds 1971). For the same
/// reason it has as many lasting voters as possible, because these come first.
///
/// With a, b and c on one machine, d on a second and e on a third, five voters would allow two for
/// each machine, which gives only a, b, d and e. So there are three voters: a, d and e.
struct VoterSpread {
    let evidence: Evidence
    /// Whether a candidate runs and stays.
    let isWorking: (VoterID) -> Bool

    /// Of two groups, one always has at least half of the votes.
    private static let groupsMin = 3

    /// Returns `size` voters, or three if only three can be spread and `sizeMin` allows that. Nil if no
    /// choice is spread.
    ///
    /// - Parameters:
    ///   - ranked: the candidates, the best one first.
    ///   - isLasting: true for the candidates that must be a majority. A better spread is not worth a
    ///     cluster that needs an operator after a power cut.
    func voters(
        _ size: Int, atLeast sizeMin: Int, of ranked: [VoterID], isLasting: (VoterID) -> Bool
    ) -> [VoterID]? {
        guard size >= Self.groupsMin else { return nil }
        // A missing machine keeps its vote against a second node of another one. A missing zone does not.
        var domains = FailureDomain.allCases.filter { domain in
            let counted = domain == .machine ? ranked : ranked.filter(isWorking)
            return Set(counted.compactMap { group(of: $0, domain) }).count >= Self.groupsMin
        }
        while !domains.isEmpty {
            for count in [size, Self.groupsMin] where count >= sizeMin {
                let chosen = choose(count, of: ranked, over: domains)
                if chosen.count == count, 2 * chosen.count(where: isLasting) > count {
                    return chosen
                }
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

    /// After a restart, gossip may not know a missing voter. It then counts as a machine of its own, so that
    /// no second node of another machine takes its place.
    private func group(of voter: VoterID, _ domain: FailureDomain) -> String? {
        guard let member = evidence.member(voter.node) else {
            return domain == .machine ? "\(voter.node)" : nil
        }
        return domain.name(of: member.metadata)
    }
}
