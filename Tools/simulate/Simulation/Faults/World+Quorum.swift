internal import Gossip

// Prevents faults that no cluster can survive. A run in which a quorum is lost for good would prove
// nothing.
extension World {
    /// No voter can have noticed a death within this time.
    private static let deathUnknownMax = Duration.milliseconds(300)

    /// Whether the cluster can continue without the votes of these nodes' current disks. They are
    /// lost either for good, or until the nodes start again with what they have.
    ///
    /// - Parameter isOrderly: whether the nodes leave on their own initiative. They must then make
    ///   sure that other nodes know what they know. Otherwise, what only they have on disk is lost.
    package func canLose(_ lost: [Int], isForGood: Bool, isOrderly: Bool = false) -> Bool {
        // Until the first view is chosen, every node is needed.
        guard let latest = viewCheck.latest, !latest.voters.isEmpty else { return false }
        // A recovery uses the numbers of lost views again.
        func isCurrent(_ view: View) -> Bool { !Lineage.supersedes(latest.lineage, view.lineage) }
        var documents = [latest]
        if !isOrderly {
            let others = nodes.filter { !lost.contains($0.index) && !$0.hasGone }
            let known = others.compactMap { $0.disk.stored?.view }.filter(isCurrent).max {
                $0.number < $1.number
            }
            guard let known else { return false }
            documents.append(known)
        }
        for node in nodes {
            guard let stored = node.disk.stored else { continue }
            if let view = stored.view, view.number >= latest.number { documents.append(view) }
            // An accepted proposal for a number that is decided already has no effect any more,
            // even if no node knows the decision.
            if let accepted = stored.voter.accepted, accepted.view.number > latest.number {
                documents.append(accepted.view)
            }
            if node.isAlive {
                if let view = node.views.installed, view.number >= latest.number {
                    documents.append(view)
                }
            }
        }
        documents = documents.filter(isCurrent)
        let intact = Set(
            nodes.filter { node in
                let isLeaving = node.lifecycle != .staying
                return !lost.contains(node.index) && !isLeaving && !node.disk.isBroken
            }.map { VoterID(node: $0.id, disk: $0.disk.id) })
        guard documents.allSatisfy({ $0.voters.isQuorum(intact.contains) }) else { return false }
        guard isForGood else {
            // Only one disk may be lost at a time, because a proposal that only its proposer knows
            // yet may list any of the others as a voter.
            let others = intact.union(
                lost.map { VoterID(node: nodes[$0].id, disk: nodes[$0].disk.id) })
            return documents.allSatisfy { $0.voters.members.allSatisfy(others.contains) }
        }
        // The voters that are needed must also be running, to agree on the removal.
        let running = Set(nodes.filter(\.isAlive).map(\.id))
        return latest.voters.isQuorum { intact.contains($0) && running.contains($0.node) }
    }

    /// Whether the cluster can agree again with the remaining disks of its voters. `canLose` can be
    /// wrong, because a view that was proposed before a loss may be chosen after it. Abandoned
    /// nodes count as intact, because the cluster must not depend on them, unless a voter's state
    /// directory is destroyed too.
    package var isSurvivable: Bool {
        guard let voters = viewCheck.latest?.voters else { return true }
        // A change of voters that was under way has made several deaths at once too many.
        if let (at, lost) = finalLoss, lost.count > 1,
            let chosen = installations.first(where: { $0.view.voters == voters })?.at,
            (at...at.advanced(by: Self.deathUnknownMax)).contains(chosen),
            !voters.isQuorum({ !lost.contains($0.node) })
        {
            return false
        }
        let disks = nodes.map { VoterID(node: $0.id, disk: $0.disk.id) }
        let hasAllDirectories = voters.members.allSatisfy { $0.isVolatile || disks.contains($0) }
        let intact = nodes.filter { !$0.hasGone || $0.isAbandoned && hasAllDirectories }
        return voters.isQuorum { voter in intact.contains { disks[$0.index] == voter } }
    }

    /// Whether a voter of the latest view stays that no scaler launched. The last one that leaves
    /// may give its vote to a new node, so that node must not be one that crashes for good
    /// (docs/decisions/membership.md#who-votes).
    package func hasStayingVoter(besides index: Int? = nil) -> Bool {
        guard let voters = viewCheck.latest?.voters else { return false }
        return nodes.contains {
            $0.index != index && $0.lifecycle == .staying && !$0.isLaunched
                && voters.contains($0.id)
        }
    }

    /// Whether no view that any node knows lists this node as a voter.
    func decidesNothing(_ index: Int) -> Bool {
        nodes.allSatisfy { node in
            let stored = node.disk.stored
            let documents = [node.views.installed, stored?.view, stored?.voter.accepted?.view]
            return documents.allSatisfy { !($0?.voters.contains(nodes[index].id) ?? false) }
        } && canLose([index], isForGood: true)
    }

    /// Schedules a node again after its clock was changed.
    mutating func reschedule(_ index: Int) {
        guard nodes[index].isUp else { return }
        nodes[index].nextWake = nil
        runUntilIdle(index)
    }
}
