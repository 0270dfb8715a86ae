internal import Core
public import Keys

/// The settings for a node's part in its cluster.
public struct GossipOptions: Sendable {
    /// Unique in the cluster, at most `GossipLimits.nameBytesMax` bytes.
    public var name: String
    public var cluster: String
    /// The address to listen on, by UDP and TCP. Port 0 chooses a port that is free for both.
    public var listen: SeedAddress
    /// The name or address at which other nodes reach this one, if it differs from `listen`.
    public var advertise: String?
    /// The port at which other nodes reach `listen`, if it is mapped to another number.
    public var advertisedPort: UInt16?
    /// Nodes through which this one joins. It contacts them repeatedly without a limit, and
    /// resolves their names again each time.
    public var seeds: [SeedAddress] = []
    /// How many nodes found the cluster together. If nil, a node without seeds founds a cluster
    /// alone, and a node with seeds joins one.
    public var founders: Int?
    /// The node's first metadata. `disk` is filled in at the start.
    public var metadata = Metadata()
    public var keyring: Keyring
    /// The file to which the keyring is written when the cluster changes it.
    public var keyFile: String?
    /// The directory for the node's promises as a voter. Without one, this node is a new voter
    /// after each start.
    public var stateDirectory: String?
    public var timing = Timing()
    public var viewTiming = ViewTiming()
    /// The speed of this node's clock. Other components of the node must use the same.
    public var timeScale = TimeScale.real
    /// Set if this process takes the node over from a running one.
    package var inheritance: GossipInheritance?

    public init(name: String, cluster: String, listen: SeedAddress, keyring: Keyring) {
        self.name = name
        self.cluster = cluster
        self.listen = listen
        self.keyring = keyring
    }

    /// The addresses of each seed; empty for a name, which must be looked up first.
    var numericSeeds: [[Address]] { seeds.map { $0.numeric.map { [$0] } ?? [] } }

    /// An address of this node with the port that other nodes use.
    func mapped(_ bound: Address) -> Address { bound.with(port: advertisedPort ?? bound.port) }

    var foundersCount: Int { founders ?? (seeds.isEmpty ? 1 : 0) }

    /// See `ViewMachine.Configuration.mayHavePeers`.
    var mayHavePeers: Bool { !seeds.isEmpty || keyFile != nil }

    /// Whether a scaler launched this node. A node that founds a cluster was started by an
    /// operator, even if its name looks like a scaler's.
    var isLaunched: Bool {
        foundersCount == 0 && metadata.modes == LaunchedNode.mode(of: name)
    }
}
