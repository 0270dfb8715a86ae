public import ClusterModel
public import Core

/// The members of the cluster, as far as the store depends on them.
public struct StoreRoster: Equatable, Sendable {
    /// What may fail together with a node.
    enum Domain { case machine, zone, region }

    struct Node: Equatable {
        let instance: UInt64
        let status: MemberStatus
        let lineage: UInt64
        let isServer: Bool
        let isDraining: Bool
        let isRetiring: Bool
        let hasDisk: Bool
        /// See `Metadata.disk`.
        let disk: UInt64
        let isDiskHung: Bool
        let hasWebhook: Bool
        let region: String
        let zone: String
        let machine: String

        func name(of domain: Domain) -> String {
            switch domain {
            case .machine: machine
            case .zone: zone
            case .region: region
            }
        }
    }

    private(set) var nodes: [NodeID: Node] = [:]
    /// The absent nodes that an operator or a provisioner has declared gone.
    var dismissed: Set<NodeID> = []

    /// With two servers as relays, one broken path cuts no disk off.
    private static let relaysMax = 2

    public init() {}

    public init(_ members: [ClusterMember]) {
        for each in members { update(each.id, instance: each.instance, each.status, each.metadata) }
    }

    public mutating func update(
        _ id: NodeID, instance: UInt64, _ status: MemberStatus, _ metadata: Metadata
    ) {
        nodes[id] = Node(
            instance: instance, status: status, lineage: metadata.lineage,
            isServer: metadata.modes.contains(.server) && metadata.canLink,
            isDraining: metadata.state == .draining, isRetiring: metadata.isRetiring,
            hasDisk: metadata.hasStoreDisk, disk: metadata.disk,
            isDiskHung: metadata.diskPace == .hung,
            hasWebhook: metadata.deliversResults && metadata.canLink,
            region: metadata.region, zone: metadata.location.name,
            machine: FailureDomain.machine.name(of: metadata) ?? "\(id)")
    }

    var hasWebhook: Bool { nodes.values.contains(where: \.hasWebhook) }

    package func isPresent(_ id: NodeID) -> Bool { nodes[id]?.status.isPresent ?? false }

    /// Whether the process that has synced every commit still runs.
    func isCurrent(_ replica: StoreView.Replica) -> Bool {
        replica.state == .current && isPresent(replica.node)
            && nodes[replica.node]?.instance == replica.instance
    }

    /// Whether the node is stopping or gone by an operator's decision.
    func isLeaving(_ id: NodeID) -> Bool {
        dismissed.contains(id) || nodes[id].map { $0.isDraining || $0.status == .left } ?? false
    }

    /// The disks that the operator has given to the store, the listed ones first. One that has stopped or failed
    /// counts until `hokmd leave` or `hokmd forget`. After a restart, only the view's voters may show it.
    func members(of view: View) -> [NodeID] {
        let listed = view.store?.replicas.map(\.node) ?? []
        let voters = view.voters.members.filter { !$0.isVolatile }.map(\.node)
        let unlisted = Set(disks(in: view) + voters).subtracting(listed).sorted()
        return (listed + unlisted).filter {
            !dismissed.contains($0) && nodes[$0]?.isRetiring != true
        }
    }

    /// Whether an operator has left so few machines that one of them must be enough for a commit.
    func hasShrunk(in view: View) -> Bool {
        (!dismissed.isEmpty || nodes.values.contains { $0.isRetiring && $0.hasDisk })
            && machineCount(of: members(of: view)) < 3
    }

    /// Whether the node runs and stays, and its disk answers.
    func isWorking(_ id: NodeID) -> Bool {
        isPresent(id) && !isLeaving(id) && nodes[id]?.isDiskHung == false
    }

    /// Whether the working nodes are a quorum.
    func keepsQuorum(of view: View) -> Bool {
        view.voters.isQuorum { isWorking($0.node) }
    }

    /// Whether the view leaves this server out for its broken links. The voters replace such a primary.
    func isExcluded(_ id: NodeID, from view: View) -> Bool {
        nodes[id]?.isServer == true && view.server(id) == nil
    }

    /// The voters remove a failed server in a moment. A view before that one would delay its rooms.
    func isFailoverDue(in view: View) -> Bool {
        view.store?.replicas.contains {
            nodes[$0.node]?.status == .failed && view.server($0.node) != nil
        } ?? false
    }

    /// The nodes of this cluster that have a disk, also absent ones.
    func disks(in view: View) -> [NodeID] {
        nodes.filter { $1.hasDisk && Lineage.areRelated($1.lineage, view.lineage) }.keys.sorted()
    }

    /// The servers that a node links to. A new one is dialled before it has announced a view.
    ///
    /// A replica may become the primary at any moment, and needs all. Another disk only needs a way to the
    /// primary, so it takes the next ones by ID. Otherwise the links would grow with the square of the cluster.
    func servers(for own: NodeID, in view: View) -> Set<NodeID> {
        let servers = nodes.filter { _, node in
            node.isServer && node.status.isPresent
                && (node.lineage == 0 || Lineage.areRelated(node.lineage, view.lineage))
        }
        guard view.store?.replica(own) == nil, !view.awaitsImport else { return Set(servers.keys) }
        return Set(servers.keys.ring(from: own).prefix(Self.relaysMax))
    }

    func machineCount(of ids: some Sequence<NodeID>) -> Int {
        Set(ids.map { nodes[$0]?.machine ?? "\($0)" }).count
    }
}
