internal import Core

/// Chooses the links between servers that need no frequent pings (docs/decisions/network.md#quiet-links).
///
/// The servers form a ring in the order of their IDs, and each is watched by its two neighbours.
enum WatchRing {
    /// The servers that are not neighbours of `own`.
    static func distant(from own: NodeID, among servers: [NodeID]) -> Set<NodeID> {
        let others = servers.ring(from: own).filter { $0 != own }
        return Set(others.dropFirst().dropLast())
    }
}
