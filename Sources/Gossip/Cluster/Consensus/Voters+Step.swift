public import Core

extension Voters {
    /// The next set of voters on the way to the set with `added` and without `removed`, each of
    /// which may be nil. Returns nil if that set is reached already.
    ///
    /// A step adds a voter, removes one, or changes the casting vote. The quorums of each step
    /// intersect those of the step before. The method takes the shortest path on which there are
    /// never two voters without a casting vote, because then the loss of either would prevent every
    /// further change. If there is no such path, it takes the shortest one.
    ///
    /// - Parameters:
    ///   - avoiding: whether a node should not get the casting vote. It decides only between paths
    ///     of equal length.
    ///   - isAllowed: whether the path may lead over a set. The result is nil if no path is left.
    public func step(
        adding added: VoterID?, removing removed: VoterID?,
        avoiding: (NodeID) -> Bool = { _ in false },
        over isAllowed: (Voters) -> Bool = { _ in true }
    ) -> Voters? {
        // The common case: nothing changes.
        if added == nil, removed == nil, isFinal(members) { return nil }
        let grown = members(with: added)
        let goal = grown.filter { $0 != removed }
        guard !isFinal(goal) else { return nil }
        let shrunk = members.filter { $0 != removed }
        // Five voters survive the loss of two, and so do six, but four do not. Two voters may have
        // died unnoticed, so a replacement in an odd set adds first.
        let addsFirst = members.count % 2 == 1
        let options = Voters.options(among: [members, grown, goal] + (addsFirst ? [] : [shrunk]))
            .filter { $0 == self || isAllowed($0) }
        // Dijkstra's algorithm. A pair without a casting vote costs more than any detour around it.
        let costs = options.map { option in
            option.isPairWithoutCastingVote
                ? 100 : option.casting.map({ avoiding($0) }) == true ? 11 : 10
        }
        var distance = options.map { $0 == self ? 0 : Int.max }
        var first: [Voters?] = Array(repeating: nil, count: options.count)
        var open = Array(options.indices)
        while let place = open.indices.min(by: { distance[open[$0]] < distance[open[$1]] }),
            distance[open[place]] < .max
        {
            let index = open.remove(at: place)
            let here = options[index]
            if here.isFinal(goal) { return first[index] }
            for next in open {
                let through = distance[index] + costs[next]
                guard through < distance[next], here.isOneStep(from: options[next]),
                    ViewRules.mayFollow(options[next], after: here)
                else { continue }
                distance[next] = through
                first[next] = first[index] ?? options[next]
            }
        }
        return nil
    }

    /// The voter on which this step makes the quorum depend: the one that gets the casting vote, or the one
    /// whose partner gives it up. Nil if there is none among the `former` voters.
    func newKeyVoter(after former: Voters) -> NodeID? {
        guard casting != former.casting else { return nil }
        let partner = isPairWithoutCastingVote ? members.first { $0.node != former.casting } : nil
        return (casting ?? partner?.node).flatMap { former.contains($0) ? $0 : nil }
    }

    private var isPairWithoutCastingVote: Bool { members.count == 2 && casting == nil }

    /// Whether the members are `goal` and the casting vote is as it should be in the end: none in
    /// an odd set, one in a set of two, either in a set of four.
    private func isFinal(_ goal: [VoterID]) -> Bool {
        members == goal && (members.count % 2 == 1 ? casting == nil : !isPairWithoutCastingVote)
    }

    private func isOneStep(from other: Voters) -> Bool {
        members.count { !other.contains($0) } + other.members.count { !contains($0) } <= 1
    }

    private func members(with added: VoterID?) -> [VoterID] {
        guard let added, !contains(added) else { return members }
        return (members + [added]).sorted()
    }

    /// Each of the sets once without a casting vote, and once for each possible casting voter.
    private static func options(among sets: [[VoterID]]) -> [Voters] {
        // The order is the same on every node, so that all nodes choose the same of several equally
        // short paths.
        let ordered = sets.sorted { one, other in
            one.count == other.count
                ? one.lexicographicallyPrecedes(other) : one.count < other.count
        }
        var options: [Voters] = []
        for (index, members) in ordered.enumerated()
        where !members.isEmpty && (index == 0 || ordered[index - 1] != members) {
            options.append(Voters(members))
            for voter in members { options.append(Voters(members, casting: voter.node)) }
        }
        return options
    }
}
