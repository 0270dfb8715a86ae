import Core
import Gossip

/// The single losses after which a cluster's games continue without an operator, and those after
/// which they don't. It is the field `survives` of the status.
package struct Survival: Codable, Equatable, Sendable {
    /// What a cluster can't do without.
    enum Need: String, CaseIterable {
        case quorum, servers, copies, balancers, disks, replicas, primaries

        var text: String {
            switch self {
            case .quorum: "the quorum"
            case .servers: "all servers"
            case .copies: "both the owner and the successor of some rooms"
            case .balancers: "all balancers"
            case .disks: "all stored data"
            case .replicas: "one of the two disks that the store needs to accept writes"
            case .primaries: "all nodes that commit to PostgreSQL"
            }
        }
    }

    struct Loss: Codable, Equatable, Sendable {
        /// `node`, or a `FailureDomain`.
        var kind: String
        var name: String
        /// Names of `Need`s. They are text, so that a command can read names that a later release adds.
        var loses: [String]
    }

    /// The kinds of which the cluster may lose any one.
    var anyOne: [String] = []
    /// The losses that it would not survive.
    var except: [Loss] = []

    /// How many losses the line names.
    private static let namedMax = 3

    /// Returns nil without a quorum.
    init?(_ snapshot: ClusterSnapshot, hasDatabase: Bool = false) {
        guard let view = snapshot.view, snapshot.seesMajority else { return nil }
        let cluster = Dependencies(
            view: view, nodes: snapshot.participants, hasDatabase: hasDatabase)
        judge("node", in: cluster, by: \.name)
        for domain in FailureDomain.allCases {
            judge(domain.rawValue, in: cluster) { domain.name(of: $0.metadata) }
        }
    }

    private mutating func judge(
        _ kind: String, in cluster: Dependencies, by name: (ClusterMember) -> String?
    ) {
        let groups = Dictionary(grouping: cluster.nodes, by: name)
        let losses = groups.compactMap { name, nodes -> Loss? in
            let needs = cluster.needs(lostWith: Set(nodes.map(\.id)))
            guard let name, !needs.isEmpty else { return nil }
            return Loss(kind: kind, name: name, loses: needs.map(\.rawValue))
        }
        except += losses.sorted { $0.name < $1.name }
        // A node that names no group may be in any of them.
        if losses.isEmpty, groups[nil] == nil { anyOne.append(kind) }
    }

    /// The line `survives` of `hokmd status`.
    package var survivedText: String? {
        anyOne.isEmpty ? nil : "the loss of any one \(Self.list(anyOne, "or"))"
    }

    /// The line `needs`. It names the narrowest groups, and nodes only if no group is known.
    package var neededText: String? {
        let kind = except.first { $0.kind != "node" }?.kind ?? "node"
        let losses = except.filter { $0.kind == kind }
        var named = losses.prefix(Self.namedMax).map { loss in
            let needs = loss.loses.map { Need(rawValue: $0)?.text ?? $0 }
            return "\(kind) \(loss.name) (without it, the cluster loses \(Self.list(needs, "and")))"
        }
        if losses.count > named.count { named.append("\(losses.count - named.count) more") }
        return named.isEmpty ? nil : Self.list(named, "and")
    }

    private static func list(_ words: [String], _ conjunction: String) -> String {
        guard words.count > 1, let last = words.last else { return words.joined() }
        return words.dropLast().joined(separator: ", ") + " \(conjunction) " + last
    }
}

/// What a cluster needs of its present nodes.
private struct Dependencies {
    let nodes: [ClusterMember]
    private let view: View
    private let placement: Rendezvous
    private let voters: [VoterID]
    private let servers: [NodeID]
    private let balancers: [NodeID]
    private let disks: [NodeID]
    private let hasDatabase: Bool

    init(view: View, nodes: [ClusterMember], hasDatabase: Bool) {
        self.hasDatabase = hasDatabase
        self.view = view
        self.placement = Rendezvous(view)
        self.nodes = nodes
        voters = nodes.map { VoterID(node: $0.id, disk: $0.metadata.disk) }
            .filter(view.voters.contains)
        let staying = nodes.filter { $0.state != .draining }
        servers = staying.map(\.id).filter { view.server($0) != nil }
        balancers = staying.filter { $0.modes.contains(.balancer) }.map(\.id)
        disks = view.store?.replicas.map(\.node).filter(nodes.map(\.id).contains) ?? []
    }

    func needs(lostWith lost: Set<NodeID>) -> [Survival.Need] {
        func losesAll(_ ids: [NodeID]) -> Bool { !ids.isEmpty && ids.allSatisfy(lost.contains) }
        return Survival.Need.allCases.filter { need in
            switch need {
            case .quorum: !view.voters.isQuorum { voters.contains($0) && !lost.contains($0.node) }
            case .servers: losesAll(servers)
            case .copies: !losesAll(servers) && placement.mayPlaceBothCopies(on: lost)
            case .balancers: losesAll(balancers)
            case .disks: !hasDatabase && losesAll(disks)
            case .primaries: hasDatabase && losesAll(disks)
            case .replicas: !losesAll(disks) && lacksReplicas(without: lost)
            }
        }
    }

    /// An unlisted disk counts, because it takes the place of a lost one.
    private func lacksReplicas(without lost: Set<NodeID>) -> Bool {
        guard let store = view.store, disks.contains(where: lost.contains) else {
            return false
        }
        let left = nodes.filter { $0.metadata.hasStoreDisk && !lost.contains($0.id) }
        return Set(left.map { FailureDomain.machine.name(of: $0.metadata) ?? $0.name }).count
            < store.minimum
    }
}
