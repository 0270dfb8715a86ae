import ArgumentParser
import Gossip
import Keys
import NIOCore
import Platform

/// `hokmd join`: makes this machine a node of the cluster that issued an invitation.
struct JoinCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "join",
        abstract: "Joins this machine to a cluster, with the line that hokmd invite printed.",
        discussion: """
            Fetches the cluster's key, writes it, and \
            restarts the package's service. Returns when the node is ready and has its vote and \
            its copy of the store if the cluster needs them.
            """)

    @Argument(help: "The gossip address of the inviting node.")
    var address: String

    @Argument(help: "The invitation's secret.")
    var invitation: String

    @Option(help: "The node's role: server, balancer, scaler or all.")
    var mode = Mode.server.text

    @Option(help: "The node's name; by default its current name.")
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

    @Flag(help: "Discard this machine's current cluster, games and results.")
    var force = false

    /// Machines behind NAT may all have the address in the line, and then reach themselves.
    private static let otherAddress =
        "If the inviting machine has several addresses, put the one that this machine reaches into the line"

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
            // A launched machine is deleted with its disk, so the scaler's log gets its entries.
            "audit-log": name.map(LaunchedNode.isName) == true ? "" : nil,
        ]
        var new = try old.setting(given.compactMapValues { $0 })
        if !force { try old.requireNothingToLose() }

        let grant = try redeem(secret, at: seed.address, as: new.settings.nodeName)
        var options = grant.options.filter { $0.key == Settings.row(\.cluster).name }
        options["join"] = ([seed.text] + grant.members).joined(separator: ",")
        new = try new.setting(options)
        let lacking = Settings.table.filter {
            grant.configured.contains($0.name) && new.settings.hasDefault($0) && !$0.sets(\.cluster)
        }
        if !lacking.isEmpty, !new.settings.isLaunched {
            let names = lacking.map(\.name).joined(separator: ", ")
            Failure.printError(
                "if this machine needs them, copy these options from the other node: \(names)")
        }
        func install(servers: [String]) throws(Failure) {
            try FormerMembership(settings: new.settings, servers: servers).end(takesResults: true)
            try new.store(grant.keyring)
            try new.write()
        }
        guard config == nil else {
            try install(servers: [])
            return print("wrote \(new.keyPath); start the node with: hokmd --config \(new.path)")
        }
        try PackageService.whileStopped { () throws(Failure) in
            try install(servers: PackageService.serverNames)
            // The cluster may give a balancer those ports at any time.
            if new.settings.mode.hasBalancer { try PackageService.allowLowPorts() }
        }
        try Program.run(["systemctl", "--quiet", "enable", PackageService.unit])
        try PackageService.waitUntilReady(
            new.settings, "the node is set up and needs no new invitation",
            advice: "see journalctl -u hokmd")
        PackageService.waitUntilCaughtUp(new.settings)
        print("\(new.settings.nodeName) has joined \(new.settings.cluster.text) in mode \(mode)")
    }

    private func redeem(_ secret: Key, at seed: HostPort, as name: String) throws(Failure)
        -> InvitationGrant
    {
        let exchange = GuestExchange(secret: secret)
        let packet: [UInt8]?
        do {
            packet = try GuestStream.request(exchange.request(as: name, mode: mode), to: seed.seed)
        } catch {
            let reason =
                (error as? IOError).map { BoundSocket.reason($0.errnoCode) }
                ?? (error is GossipError ? "no such host" : "no answer")
            throw Failure(
                .unavailable,
                "cannot reach \(seed.text): \(reason); the node must run, and this port must be "
                    + "open for TCP and UDP. \(Self.otherAddress). The invitation is not used up")
        }
        switch packet.flatMap(exchange.answer) {
        case .granted(let grant): return grant
        case .refused(let reason): throw Failure(.failed, TerminalStyle.clean(reason))
        case nil:
            throw Failure(
                .failed,
                "\(seed.text) has no such invitation, for example after a restart; run hokmd invite again. "
                    + Self.otherAddress
            )
        }
    }
}
