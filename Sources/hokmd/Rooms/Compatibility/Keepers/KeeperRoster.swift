internal import ClusterStore
public import Core
public import Gossip
internal import Link

/// The members of the cluster, as far as they decide who stores rooms and which servers have ended.
public struct KeeperRoster: Equatable, Sendable {
    private struct Node: Equatable {
        let instance: UInt64
        let status: MemberStatus
        let lineage: UInt64
        let isServer: Bool
        let isDraining: Bool
        let isSupported: Bool
        let hasDisk: Bool
        let deliversResults: Bool
        let isLedgerFull: Bool
        let machine: String
        let readsStoreViews: Bool

        var canLink: Bool { status.isPresent && isSupported }

        func takesPart(in view: View) -> Bool {
            canLink && Lineage.areRelated(lineage, view.lineage)
                && (readsStoreViews || view.store == nil)
        }
    }

    private var nodes: [NodeID: Node] = [:]

    /// With fewer, one lost disk would lose all stored rooms.
    private static let disksMin = 2

    public init() {}

    public init(_ members: [ClusterMember]) {
        for each in members { update(each.id, instance: each.instance, each.status, each.metadata) }
    }

    public mutating func update(
        _ id: NodeID, instance: UInt64, _ status: MemberStatus, _ metadata: Metadata
    ) {
        nodes[id] = Node(
            instance: instance, status: status, lineage: metadata.lineage,
            isServer: metadata.modes.contains(.server), isDraining: metadata.state == .draining,
            isSupported: metadata.canLink,
            hasDisk: metadata.disk != 0 && !VoterID(node: id, disk: metadata.disk).isVolatile,
            deliversResults: metadata.deliversResults, isLedgerFull: metadata.isLedgerFull,
            machine: metadata.machine, readsStoreViews: metadata.capabilities.contains(.store))
    }

    /// The members that are suspected, or have failed or left.
    var silent: Set<NodeID> { Set(nodes.filter { $1.status != .alive }.keys) }

    /// The nodes that must be linked to the servers as keepers. Empty if no node has a disk.
    public func keepers(in view: View) -> Set<NodeID> {
        guard view.hasKeepers else { return [] }
        let present = nodes.filter { $0.value.takesPart(in: view) }
        let disks = present.filter(\.value.hasDisk).keys.sorted()
        let voters = view.voters.members.filter { voter in
            // Gossip may learn of a voter later than of the view.
            nodes[voter.node].map(\.canLink) ?? true
        }
        guard !disks.isEmpty || voters.contains(where: { !$0.isVolatile }) else { return [] }
        var keepers = Set(voters.map(\.node))
        let takesRooms = present.values.contains { $0.isServer && !$0.isDraining }
        let lacking = takesRooms ? Self.disksMin - voters.count { !$0.isVolatile } : disks.count
        keepers.formUnion(disks.filter { !keepers.contains($0) }.prefix(max(0, lacking)))
        // A node that names no machine would not know that it is a keeper by this rule.
        let machines = Set(disks.filter(keepers.contains).map { present[$0]?.machine })
        if machines.count == 1, present.values.allSatisfy({ !$0.machine.isEmpty }),
            let elsewhere = disks.first(where: { !machines.contains(present[$0]?.machine) })
        {
            keepers.insert(elsewhere)
        }
        return keepers
    }

    /// The ledgers without which a migration might miss a result.
    func ledgers(in view: View) -> Set<NodeID> {
        keepers(in: view).filter { nodes[$0]?.hasDisk == true }.union(
            view.voters.members.filter { !$0.isVolatile }.map(\.node))
    }

    func readsStoreViews(_ node: NodeID) -> Bool { nodes[node]?.readsStoreViews ?? false }

    /// Whether a node has a disk, or a voter that is away may have one.
    func hasDisk(in view: View) -> Bool {
        view.voters.members.contains { !$0.isVolatile }
            || nodes.values.contains { $0.hasDisk && $0.takesPart(in: view) }
    }

    var hasWebhook: Bool { nodes.values.contains(where: \.deliversResults) }

    /// Whether a node posts results to a site. One that is away may only be restarting.
    ///
    /// - Parameter ifUnknown: the answer for a voter that gossip has forgotten.
    func deliversResults(in view: View, ifUnknown: Bool) -> Bool {
        hasWebhook || (ifUnknown && view.voters.members.contains { nodes[$0.node] == nil })
    }

    /// Whether undelivered results fill the space of a keeper that runs.
    var hasFullLedger: Bool { nodes.values.contains { $0.isLedgerFull && $0.canLink } }

    /// The servers that a keeper can link to. A new one is dialled before it has announced a view.
    func servers(in view: View) -> Set<NodeID> {
        let servers = nodes.filter { _, node in
            node.isServer && (node.takesPart(in: view) || (node.canLink && node.lineage == 0))
        }
        return Set(servers.keys)
    }

    /// Whether the server's node has left or started again. A failed one may run behind a cut.
    func hasEnded(_ server: ServerInstance) -> Bool {
        guard let node = nodes[server.id] else { return false }
        return node.instance > server.instance
            || (node.instance == server.instance && node.status == .left)
    }

    func isPresent(_ node: NodeID) -> Bool { nodes[node]?.status.isPresent ?? false }

    func isDraining(_ server: ServerInstance) -> Bool {
        nodes[server.id].map { $0.instance == server.instance && $0.isDraining } ?? false
    }
}
