public import Core
public import Gossip

/// The members of the cluster, as far as a server depends on them.
public struct ServerRoster: Equatable, Sendable {
    private struct Node: Equatable {
        let isAlive: Bool
        let deliversResults: Bool
    }

    private var nodes: [NodeID: Node] = [:]

    public init() {}

    public init(_ members: [ClusterMember]) {
        for each in members { update(each.id, each.status, each.metadata) }
    }

    public mutating func update(_ id: NodeID, _ status: MemberStatus, _ metadata: Metadata) {
        nodes[id] = Node(isAlive: status == .alive, deliversResults: metadata.deliversResults)
    }

    /// The members that are suspected, or have failed or left.
    var silent: Set<NodeID> { Set(nodes.filter { !$1.isAlive }.keys) }

    /// Whether a node posts results to a site. One that is away may only be restarting.
    ///
    /// - Parameter ifUnknown: the answer for a voter that gossip has forgotten.
    func deliversResults(in view: View?, ifUnknown: Bool) -> Bool {
        let voters = view?.voters.members ?? []
        return nodes.values.contains(where: \.deliversResults)
            || ifUnknown && voters.contains { nodes[$0.node] == nil }
    }
}
