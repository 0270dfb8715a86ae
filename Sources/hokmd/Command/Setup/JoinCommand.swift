import Admin
import ArgumentParser
import Gossip
import NIOCore
import NIOPosix
import Store
import StoreFile

/// `hokmd join`: makes this machine a node of the cluster that issued an invitation.
struct JoinCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "join",
        abstract: "Joins this machine to a cluster, with the line that hokmd invite printed.",
        discussion: """
            Fetches the cluster's key, writes it and the configuration, and restarts the package's \
            service. Returns when the node is ready.
            """)

    @Argument(help: "The gossip address of the inviting node.")
    var address: String

    @Argument(help: "The invitation's secret.")
    var invitation: String

    @Option(help: "The node's role: server, balancer, scaler or all.")
    var mode = Mode.server.text

    @Option(help: "The node's name; by default its present one.")
    var name: String?

    @Option(help: "The machine's name; by default its host name.")
    var machine: String?

    @Option(help: "The node's failure domain.")
    var zone: String?

    @Option(help: "The node's region.")
    var region: String?

    @Option(
        help: ArgumentHelp("Write this file and the key, and start no service.", valueName: "FILE"))
    var config: String?

    @Flag(help: "Give up this machine's present cluster, with its games and results.")
    var force = false

    /// A node with open ports is ready within two seconds.
    private static let readyTimeMax = Duration.seconds(20)
    private static let pollInterval = TimeAmount.milliseconds(100)

    func run() throws {
        guard let seed = try? PeerAddress(text: address), let secret = Key(base64: invitation)
        else { throw Failure(.badUsage, "this is no invitation; copy the whole line") }
        // Everything that can fail on this machine comes before the invitation is used up.
        let old =
            try config.map { try ConfigurationFile($0) }
            ?? PackageService.open(alternative: "name the file to write with --config")
        try old.requireWritable()
        let given = [
            "mode": mode, "name": name, "machine": machine, "zone": zone, "region": region,
            "join": seed.text,
            "key-file": old.keyPath, "bootstrap-expect": "0",
        ]
        var new = try old.setting(given.compactMapValues { $0 })
        if !force { try requireNothingToLose(old) }

        let grant = try redeem(secret, at: seed.address, as: new.settings.nodeName)
        var options = grant.options.filter { new.settings.clusterOptions[$0.key] != nil }
        options["join"] = ([seed.text] + grant.members).joined(separator: ",")
        new = try new.setting(options)
        let missing = new.settings.optionsToCopy(among: grant.configured)
        if !missing.isEmpty {
            let names = missing.joined(separator: ", ")
            Failure.printError("copy these options and their files from the other node: \(names)")
        }
        guard config == nil else {
            try install(new, grant.keyring, servers: [])
            return print("wrote \(new.keyPath); start the node with: hokmd --config \(new.path)")
        }
        try PackageService.whileStopped { () throws(Failure) in
            try install(new, grant.keyring, servers: PackageService.serverNames)
        }
        try Program.run(["systemctl", "--quiet", "enable", PackageService.unit])
        try waitUntilReady(new.settings)
        print("\(new.settings.nodeName) has joined \(new.settings.cluster.text) in mode \(mode)")
    }

    private func requireNothingToLose(_ file: ConfigurationFile) throws(Failure) {
        guard file.settings.keyFile == nil else {
            throw Failure(
                .failed,
                "\(file.path) has a key-file, so this machine is in a cluster; run the line on the "
                    + "new machine, or add --force to leave that cluster")
        }
        guard config == nil, let rooms = AdminClient.status(of: file.settings)?.rooms.total,
            rooms > 0
        else { return }
        throw Failure(
            .failed, "this machine has \(Quantities.counted(rooms, "room")); --force ends them")
    }

    private func redeem(_ secret: Key, at seed: HostPort, as name: String) throws(Failure)
        -> InvitationGrant
    {
        let exchange = InvitationExchange(secret: secret)
        let packet: [UInt8]?
        do {
            packet = try GuestStream.request(exchange.request(as: name), to: seed.seed)
        } catch {
            let reason =
                (error as? IOError).map { BoundSocket.reason($0.errnoCode) }
                ?? (error is GossipError ? "no such host" : "no answer")
            throw Failure(
                .unavailable,
                "cannot reach \(seed.text): \(reason); the node must run, and this port must be "
                    + "open for TCP and UDP. The invitation is not used up")
        }
        switch packet.flatMap(exchange.answer) {
        case .granted(let grant): return grant
        case .refused(let reason): throw Failure(.failed, TerminalStyle.clean(reason))
        case nil:
            throw Failure(
                .failed,
                "\(seed.text) has no such invitation, for example after a restart; run hokmd invite again"
            )
        }
    }

    private func install(_ file: ConfigurationFile, _ keyring: Keyring, servers: [String])
        throws(Failure)
    {
        let folders = servers.map { "\(PackageService.stateFolder)/servers/\($0)" }
        for folder in [file.settings.stateDirectory?.text].compactMap(\.self) + folders {
            do {
                try FormerCluster.leave(stateDirectory: folder)
                try SealedStore.putAside(in: folder)
                try ForeignFile.create(in: folder)
            } catch { throw Failure(.failed, "\(error)") }
        }
        try file.store(keyring)
        try file.write()
    }

    private func waitUntilReady(_ settings: Settings) throws(Failure) {
        let client = AdminClient(address: settings.admin, token: nil)
        let end = ContinuousClock.now + Self.readyTimeMax
        while true {
            guard let reason = client.notReadyReason() else { return }
            guard ContinuousClock.now < end else {
                throw Failure(
                    .unavailable,
                    "the node is set up and needs no new invitation, but is not ready: \(reason); "
                        + "see journalctl -u hokmd")
            }
            let loop = NIOSingletons.posixEventLoopGroup.next()
            try? loop.scheduleTask(in: Self.pollInterval) {}.futureResult.wait()
        }
    }
}
