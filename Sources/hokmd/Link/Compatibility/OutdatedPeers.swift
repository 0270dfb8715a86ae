internal import Core
internal import Gossip

/// The processes whose release is too old for a link, according to gossip.
///
/// Releases 0.2.0 and 0.3.0 both have version 2, so the ranges of versions alone can't refuse one
/// of them. A node therefore offers an outdated peer only its newest version. Both ends then find
/// no common version, and report that as they do for any other release.
struct OutdatedPeers {
    /// The instance number of each outdated node. A later process may run another release.
    var instances: [NodeID: UInt64] = [:]

    mutating func update(from snapshot: ClusterSnapshot) {
        instances = snapshot.members.reduce(into: [:]) { instances, member in
            guard member.status.isPresent, !member.metadata.canLink else { return }
            instances[member.id] = member.instance
        }
    }

    /// The versions for the hello of a new link.
    func offer(_ ours: ProtocolRange, as role: LinkMachine.Role) -> ProtocolRange {
        guard case .dialled(let node) = role, instances[node] != nil else { return ours }
        return ours.onlyNewest
    }

    /// The reason to refuse the peer or to end its link, or nil if the peer is not outdated.
    func refusal(of peer: Hello, ours: ProtocolRange) -> LinkEnding? {
        guard let instance = instances[peer.node], peer.instance <= instance,
            ours.onlyNewest.common(with: peer.protocols) == nil
        else { return nil }
        return .versions(ours: ours.onlyNewest, theirs: peer.protocols, peer: peer.name)
    }
}
