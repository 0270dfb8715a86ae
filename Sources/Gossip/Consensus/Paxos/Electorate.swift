public import Core

/// The nodes whose agreement chooses the view of one number.
public enum Electorate: Equatable, Sendable {
    /// Any `count` nodes that have no view yet. They found the cluster. Two such sets have a node
    /// in common if `count` is more than half of the nodes that are started to found the cluster.
    case founders(count: Int)
    /// The voters of the previous view.
    case voters(Voters)

    public func isQuorum(_ nodes: some Sequence<NodeID>) -> Bool {
        let nodes = Set(nodes)
        switch self {
        case .founders(let count): return nodes.count >= count
        case .voters(let voters): return voters.isQuorum { nodes.contains($0.node) }
        }
    }
}
