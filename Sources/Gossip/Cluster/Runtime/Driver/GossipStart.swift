internal import Core
internal import Glibc
internal import Logging
internal import Platform

/// Everything that a node's gossip needs before its first packet: the stored state, an address and
/// the sockets.
///
/// The initialiser blocks while it reads from disk, and while it resolves the node's own address if
/// that is a name. Seeds are resolved later.
struct GossipStart: Sendable {
    let options: GossipOptions
    let log: Logger
    let fail: @Sendable (GossipError) -> Void
    let configuration: SWIMConfiguration
    let promises: Promises
    let peers: [Address]
    /// The addresses of the host in `advertise`.
    let advertised: [Address]
    let names: [String]
    /// See `ViewMachine.Configuration.formerMembers`.
    let formerMembers: Set<NodeID>
    let state: StateDirectory?
    let sockets: Sockets
    /// Whether the key file is read-only, like a mounted secret in Kubernetes.
    let isKeyFileReadOnly: Bool

    init(
        _ options: GossipOptions, log: Logger, fail: @escaping @Sendable (GossipError) -> Void
    ) throws(GossipError) {
        var options = options
        let state = try options.stateDirectory.map { path throws(GossipError) in
            try StateDirectory(path: path, lock: options.inheritance?.lock)
        }
        try state?.checkFormat(for: options.metadata.version)
        let owner = StateOwner(
            name: options.name, cluster: options.cluster, hasKeyFile: options.keyFile != nil)
        if let former = try state?.takeOwnership(for: owner, keyring: options.keyring) {
            log.warning(
                "state of another member put aside",
                metadata: [
                    "node": "\(former.name)", "cluster": "\(former.cluster)",
                    "key-file": former.hasKeyFile ? "yes" : "no",
                ])
        }
        var contents = try state?.load() ?? StateDirectory.Contents()
        options.inheritance?.complete(&contents)
        if contents.isDamaged {
            try state?.putAside(StateFile.promises.rawValue)
            log.error("promises damaged", metadata: ["consequence": "this node is a new voter"])
        }
        var generator = Randomness.system()
        let disk = VoterID.newDisk(
            isVolatile: state == nil || options.isLaunched, using: &generator)
        let promises = contents.promises ?? Promises(disk: disk)
        let others = contents.names.filter { $0 != options.name && !LaunchedNode.isName($0) }
        formerMembers = promises.view == nil ? Set(others.map(NodeID.init(name:))) : []
        // Their cluster may still run, and a second one would give its matches second results.
        if !formerMembers.isEmpty { options.founders = 0 }
        let instance = max(GossipStart.wallMicroseconds, contents.instance + 1)
        do throws(SystemError) {
            try state?.save(instance: instance)
        } catch {
            throw .stateDirectory(path: options.stateDirectory ?? "", errno: error.number)
        }
        advertised = options.advertise.flatMap { NameLookup.addresses(of: $0) } ?? []
        if let host = options.advertise, advertised.isEmpty { throw .unknownHost(host) }
        sockets = try Sockets(try options.listen.ownAddress(), inheriting: options.inheritance)
        options.metadata.disk = promises.disk
        let machine = OwnAddress(bound: options.mapped(sockets.address))
        var configuration = SWIMConfiguration(
            name: options.name, cluster: options.cluster,
            address: options.advertise.flatMap { Address(host: $0, port: machine.bound.port) }
                ?? machine.among(advertised)
                ?? machine.towards(seeds: options.numericSeeds, members: contents.peers),
            instance: instance, metadata: options.metadata, keyring: options.keyring)
        configuration.timing = options.timing
        self.configuration = configuration
        self.options = options
        self.log = log
        self.fail = fail
        self.state = state
        self.promises = promises
        peers = contents.peers
        names = contents.names
        isKeyFileReadOnly = options.keyFile.map { !AtomicFile.mayWrite($0) } ?? false
    }

    static var wallMicroseconds: UInt64 { UInt64(SystemClock.nanoseconds / 1_000) }
}
