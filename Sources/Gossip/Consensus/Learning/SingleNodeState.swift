internal import Core

/// The stored view of a cluster that consists of this node alone, set aside while the node searches
/// for the cluster that it is configured to join.
///
/// A node that was once started without addresses to join has founded such a cluster.
struct SingleNodeState: Sendable {
    let view: View
    let voter: Voter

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
