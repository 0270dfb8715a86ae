internal import Core

/// The stored view of a cluster that consists of this node alone, set aside while the node searches
/// for the cluster that it is configured to join.
///
/// A node that was once started without addresses to join has founded such a cluster.
struct SingleNodeState: Sendable {
    let view: View
    let voter: Voter
    /// When the node gives up the search and continues its own cluster.
    var deadline = Instant.never

    /// Returns nil if the view lists other nodes, or if a later view with other nodes may have been
    /// chosen.
    init?(_ stored: Promises, of id: NodeID) {
        guard let view = stored.view, stored.voter.accepted == nil,
            view.servers.allSatisfy({ $0.id == id }),
            view.voters.members.allSatisfy({ $0.node == id })
        else { return nil }
        self.view = view
        voter = stored.voter
    }
}

extension ViewMachine {
    /// Whether this node, which has no view yet, may adopt views of this lineage. If gossip
    /// connects several clusters that were founded separately, the node joins the one that the
    /// configured addresses belong to.
    func isInvited(to lineage: UInt64) -> Bool {
        let theirs = evidence.present.filter { seeds.contains($0.address) }.map(\.metadata.lineage)
        return theirs.allSatisfy { $0 == 0 } || theirs.contains(lineage)
    }

    /// Starts the time in which the nodes that this node is configured to join can send their view.
    mutating func awaitReunion(from now: Instant) {
        let deadline = now.advanced(by: timing.reunion)
        singleNode?.deadline = deadline
    }

    /// Continues the stored single-node cluster.
    ///
    /// This happens when no other cluster's view arrived in time. It also happens when another node
    /// has a view of the same cluster: view numbers that were decided already must not be decided
    /// again.
    mutating func goOnAlone(now: Instant) {
        guard let singleNode else { return }
        self.singleNode = nil
        view = singleNode.view
        voter = singleNode.voter
        heldNumber = singleNode.view.number
        install(singleNode.view)
        expectServers(now: now)
    }
}
