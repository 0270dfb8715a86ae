public import Core
public import Gossip

/// The members of the cluster, as far as a server depends on them.
public struct ServerRoster: Equatable, Sendable {
    private struct Node: Equatable {
        let isAlive: Bool
        /// Whether the node can't vote, because it has failed or its disk hangs.
        let hasFailed: Bool
        let isStopping: Bool
        let mayHavePlayers: Bool
        let deliversResults: Bool
        let machine: String
    }

    private var nodes: [NodeID: Node] = [:]

    public init() {}

    public init(_ members: [ClusterMember]) {
        for each in members { update(each.id, each.status, each.metadata) }
    }

    public mutating func update(_ id: NodeID, _ status: MemberStatus, _ metadata: Metadata) {
        nodes[id] = Node(
            isAlive: status == .alive, hasFailed: status == .failed || metadata.diskPace == .hung,
            isStopping: status == .left || metadata.state == .draining,
            mayHavePlayers: metadata.facesPlayers && status != .left,
            deliversResults: metadata.deliversResults, machine: metadata.machine)
    }

    /// The members that are suspected, or have failed or left.
    var silent: Set<NodeID> { Set(nodes.filter { !$1.isAlive }.keys) }

    /// Whether a clean stop ends the quorum, or has ended it. The remaining nodes may be stopped next.
    func isQuorumStopped(in view: View?) -> Bool {
        guard let voters = view?.voters,
            voters.members.contains(where: { nodes[$0.node]?.isStopping == true })
        else { return false }
        return !voters.isQuorum { nodes[$0.node].map { !$0.hasFailed && !$0.isStopping } ?? false }
    }

    /// The nodes with a player port that have not left. One that has failed may run on behind a cut.
    var balancers: [NodeID] { nodes.filter { $1.mayHavePlayers }.map(\.key) }

    /// The servers that are known to run on another machine than `own`.
    func servers(among servers: [ServerInstance], apartFrom own: NodeID) -> Set<NodeID> {
        guard let machine = nodes[own]?.machine else { return [] }
        return Set(servers.map(\.id).filter { (nodes[$0]?.machine ?? machine) != machine })
    }

    /// Whether a node posts results to a site. One that is away may only be restarting.
    ///
    /// - Parameter ifUnknown: the answer for a voter that gossip has forgotten.
    func deliversResults(in view: View?, ifUnknown: Bool) -> Bool {
        let voters = view?.voters.members ?? []
        return nodes.values.contains(where: \.deliversResults)
            || ifUnknown && voters.contains { nodes[$0.node] == nil }
    }
}
