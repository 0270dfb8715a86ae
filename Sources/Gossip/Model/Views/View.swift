public import Core

/// The numbered list of the servers that may own rooms, agreed between the nodes of a cluster.
///
/// `ViewRules` has what must be true of the next view.
///
/// `Rendezvous` computes the owner and the successor of each room from the view alone.
public struct View: Equatable, Sendable {
    /// One instance of a server: a node between one start and its end.
    public struct Server: Equatable, Sendable {
        /// The stage of a server between joining and leaving.
        public enum State: UInt8, Sendable, CaseIterable {
            /// The server receives copies of the rooms that it will hold. It owns no room yet.
            case warming = 0
            case serving = 1
            /// The server is leaving or on standby. Its rooms move to other servers, and it gets
            /// no new ones.
            case draining = 2
        }

        public let id: NodeID
        /// Tells the node's starts apart. A restarted server has lost its rooms, so it counts as
        /// another server.
        public let instance: UInt64
        /// The label of a `NodeLocation`: the server's region, and the group of servers outside of
        /// which its rooms are copied. `CopyZones` derives that group from zones and machines.
        public var zone: String
        /// The server's share of the rooms, relative to the other weights: 1...`GossipLimits.weightMax`.
        public var weight: UInt32
        public var state: State
        /// Whether placement follows the server's region. Otherwise its label is only a zone.
        public var isRegional: Bool
        /// Whether placement treats the server as a spot instance (`Metadata.isSpot`).
        public var isSpot = false

        /// Clamps `weight` to its range.
        public init(
            id: NodeID, instance: UInt64, zone: String = "", weight: UInt32 = 1,
            state: State = .serving, isRegional: Bool = false
        ) {
            self.id = id
            self.instance = instance
            self.zone = zone
            self.weight = Self.clamped(weight)
            self.state = state
            self.isRegional = isRegional
        }

        public var location: NodeLocation { NodeLocation(label: zone) }

        /// The nearest weight that a view can have.
        public static func clamped(_ weight: UInt32) -> UInt32 {
            min(max(weight, 1), GossipLimits.weightMax)
        }
    }

    /// 1 for the view that founded the cluster; each later view adds 1.
    public let number: UInt64
    /// Identifies the cluster: the node that founds it draws this number at random. Nodes never
    /// adopt a view of another lineage, so clusters that were founded separately don't mix.
    public let lineage: UInt64
    /// In ascending order of id, each id once.
    public let servers: [Server]
    public let voters: Voters
    /// Nil only in a view that an earlier release has chosen. See `awaitsImport`.
    public let store: StoreView?

    /// Sorts the servers by id. The caller must pass each id only once.
    public init(
        number: UInt64, lineage: UInt64, servers: [Server], voters: Voters, store: StoreView? = nil
    ) {
        self.number = number
        self.lineage = lineage
        self.servers = servers.sorted { $0.id < $1.id }
        self.voters = voters
        self.store = store
    }

    public func server(_ id: NodeID) -> Server? {
        servers.first { $0.id == id }
    }

    /// Whether placement follows regions.
    public var isRegional: Bool { servers.contains(where: \.isRegional) }

    /// The ids of all servers, voters and replicas.
    public var nodes: Set<NodeID> {
        serversAndVoters.union(store?.replicas.map(\.node) ?? [])
    }

    public func cordons(_ id: NodeID) -> Bool { store?.cordoned.contains(id) ?? false }

    public var serversAndVoters: Set<NodeID> {
        Set(servers.map(\.id)).union(voters.members.map(\.node))
    }

    /// The newest instance of a node that the view names as a server, replica or departed server.
    public func instance(of id: NodeID) -> UInt64? {
        guard let store else { return server(id)?.instance }
        let departed = store.departed.filter { $0.node == id }.map(\.instance).max()
        return [server(id)?.instance, store.replicas.first { $0.node == id }?.instance, departed]
            .compactMap { $0 }.max()
    }

    /// Each zone once, in ascending order. A linear search suffices, since a cluster has few zones.
    public static func zones(of servers: [Server]) -> [String] {
        var zones: [String] = []
        zones.reserveCapacity(min(4, servers.count))
        for server in servers where !zones.contains(server.zone) { zones.append(server.zone) }
        zones.sort()
        return zones
    }

    public static func isWellFormed(
        number: UInt64, lineage: UInt64, servers: [View.Server], voters: [VoterID]
    ) -> Bool {
        // Nodes continue counting from the numbers that they receive, so those must leave room for
        // more.
        number > 0 && number < GossipLimits.countedMax && lineage >= GossipLimits.lineageMin
            && areWellFormed(servers) && areWellFormed(voters)
    }

    /// Each server is listed once, in ascending order of id.
    private static func areWellFormed(_ servers: [View.Server]) -> Bool {
        servers.count <= GossipLimits.serversMax
            && servers.indices.dropFirst().allSatisfy { servers[$0 - 1].id < servers[$0].id }
    }

    /// There is at least one voter. Each has a disk and is listed once, in ascending order of id.
    private static func areWellFormed(_ voters: [VoterID]) -> Bool {
        (1...GossipLimits.votersMax).contains(voters.count) && voters.allSatisfy { $0.disk != 0 }
            && voters.indices.dropFirst().allSatisfy { voters[$0 - 1].node < voters[$0].node }
    }
}
