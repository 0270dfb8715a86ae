import Admin
import Gossip
import Logging
import NIOCore
import ServiceLifecycle
import UnixSignals

/// Runs a node: starts its services, reloads the configuration on SIGHUP, and stops everything in
/// order.
struct Daemon: Sendable {
    private let settings: Settings
    /// Reads the configuration again, for SIGHUP.
    private let reload: @Sendable () throws(SettingsError) -> Settings
    /// The process from which this one takes the node over.
    private let predecessor: Predecessor?
    /// Nil if the operator has set a number.
    private var capacity: MachineCapacity?

    init(
        settings: Settings, reload: @escaping @Sendable () throws(SettingsError) -> Settings,
        predecessor: Predecessor?
    ) {
        var settings = settings
        if settings.capacity == .auto {
            let machine = Machine()
            capacity = MachineCapacity(cores: machine.cores, memoryBytes: machine.memoryBytes)
        }
        settings.rooms.capacity = capacity?.players ?? settings.rooms.capacity
        self.settings = settings
        self.reload = reload
        self.predecessor = predecessor
    }

    /// Runs the node, and returns when it has stopped as requested.
    func run() async throws {
        Signals.prepare()
        ProcessName.set("hokmd")
        let manager = ServiceManager.fromEnvironment()
        _ = MachineMetrics.ownIO
        let isHidden = CoreDumps.forbid()
        let output = LogOutput(format: settings.logFormat, level: settings.logLevel)
        LogWriter.standard.withLock { $0 = output.writer }
        let log = output.logger(label: "hokmd")
        log.info(
            "starting",
            metadata: [
                "mode": "\(settings.mode.text)", "node": "\(settings.nodeName)",
                "version": "\(Hokmd.version)",
            ])

        if settings.timeScale != .real {
            log.warning("time is scaled", metadata: ["factor": "\(settings.timeScale.factor)"])
        }
        for name in EnvironmentVariables.unknown() {
            log.warning("unknown variable", metadata: ["name": "\(name)"])
        }
        let system = SystemName.current
        if settings.name == nil, system.node != system.host, settings.nodeName == system.node {
            // All machines with such a host name get the same node name, so only one of them could
            // join.
            log.warning(
                "host name not used",
                metadata: [
                    "host": "\(system.host)", "node": "\(system.node)",
                    "reason":
                        "a node's name has 1 to 63 letters, digits, '.', '_' and '-'; give one with --name",
                ])
        }
        for name in settings.unusedVariables {
            log.warning(
                "variable not used",
                metadata: ["name": "\(name)", "reason": "the configuration file takes precedence"])
        }
        if settings.isAdminLocked {
            log.warning(
                "admin port locked",
                metadata: ["reason": "the scaler's admin-token-file is not on this machine"])
        }
        if !isHidden { log.warning("core dumps", metadata: ["reason": "the kernel allows them"]) }
        let connectionsMax = raiseDescriptors(log)
        if let capacity, settings.mode.hasRooms {
            log.info(
                "capacity",
                metadata: [
                    "seats": "\(capacity.players)", "limit": "\(capacity.limitedBy.rawValue)",
                ])
        }
        let keyring = try KeyFile.keyring(of: settings)
        let policy = settings.mode.hasScaler ? try ScalerRuntime.InitialPolicy(settings) : nil
        try FilesCheck(settings: settings).requireUsable()
        try settings.requireAddresses()
        let folder = settings.stateDirectory?.text
        let storeURL = try settings.storeURL()
        var storeStart = StoreStart()
        if let folder {
            storeStart = try await StoredState(folder: folder).check(
                settings, keyring: keyring, log: log)
            try DatabaseStart(settings: settings, keyring: keyring, folder: folder)
                .run(with: storeURL, log: log)
            ClockFile(folder: folder).load(log: log)
        }
        // Before gossip starts: from then on the node is a member, and has to leave in order.
        let signals = await Signals(log: log)
        let inheritance = try await predecessor?.inherit(settings, connections: connectionsMax)
        let gossip = try await startGossip(keyring, inheriting: inheritance?.gossip, log: log)
        if let folder {
            MachineFile(folder: folder).save()
            ClockFile(folder: folder).keepSaving()
        }
        let node = LocalNode(
            name: gossip.snapshot.own.name, storeURL: storeURL)
        let recent = folder.map {
            RecentFile(folder: $0, node: node, isHandover: predecessor != nil)
        }
        SharedSettings(settings: settings).keepDigests(of: node)
        node.loops.add(gossip.eventLoop)
        node.metrics.collect { output.families }
        FirstProcess.reapOrphans(on: gossip.eventLoop)
        gossip.subscribe { node.isKeyFileStale = $0.snapshot.isKeyFileStale }
        InvitationDesk(settings: settings, node: node, gossip: gossip).open(log: log)
        MainNode.publishAddress(of: gossip, log: log)
        let supervisor = manager.map {
            Supervisor(
                manager: $0, node: node, gossip: gossip, mode: settings.mode.text,
                isMain: predecessor == nil)
        }
        let scaler = policy.map { policy in
            ScalerRuntime(
                settings, policy: policy, node: node, gossip: gossip, keyring: keyring, log: log)
        }
        if Lifeline.isHeld { try await Lifeline.watch(gossip) }
        let (services, admin) =
            services(
                node, connectionsMax: connectionsMax, log: log, gossip: gossip, keyring: keyring,
                output: output, supervisor: supervisor, storeStart: storeStart,
                inheritance: inheritance)
        var configuration = ServiceGroupConfiguration(
            services: (services + (scaler.map { [$0] } ?? [])).map {
                .init(service: $0, successTerminationBehavior: .gracefullyShutdownGroup)
            }, logger: log)
        configuration.maximumGracefulShutdownDuration = settings.replicaStopTimeMax
        let group = ServiceGroup(configuration: configuration)
        let parts = BalancerParts(
            settings: settings, node: node, gossip: gossip, admin: admin, supervisor: supervisor,
            log: log)
        let upgrader = settings.mode == .balancer ? Upgrader(parts) : nil
        // Outside the group of tasks, which would wait for its blocking calls.
        Task { await runHandovers(parts, inheritance, upgrader, group) }
        // The services have started by then.
        gossip.eventLoop.scheduleTask(in: .seconds(1)) { StartupPages.release() }
        let reloader = Reloader(
            settings: settings, read: reload, output: output, log: log, gossip: gossip, node: node,
            scaler: scaler)
        let outcome = await result {
            try await withThrowingTaskGroup(of: Void.self) { tasks in
                tasks.addTask {
                    await signals.run {
                        supervisor?.reloading()
                        reloader.run()
                        supervisor?.reloaded()
                    } stop: { signal in
                        await upgrader?.stop()
                        supervisor?.stopping()
                        if signal == .sigint { scaler?.endServersToo() }
                        // Other servers start to take over the rooms now, while the players are
                        // still being told to reconnect.
                        gossip.update { $0.state = .draining }
                        await group.triggerGracefulShutdown()
                    }
                }
                tasks.addTask { try await group.run() }
                // The task that waits for signals never ends by itself. It is cancelled when the
                // services have ended.
                while try await tasks.next() != nil { tasks.cancelAll() }
            }
        }
        await scaler?.end()
        if case .success = outcome { recent?.close() }
        await gossip.close()
        try outcome.get()
        if node.game?.importer?.hasFailedToDrain == true {
            throw Failure(
                .unavailable,
                "the store has not imported this node's files in time; keep its state-dir, and start it again"
            )
        }
        if node.store?.hasFailedToDrain == true {
            throw Failure(
                .unavailable,
                "no other disk has copied the store in time; keep this node's state-dir")
        }
        log.info("stopped")
    }

    /// Takes the node over, if there is an old process, and stops when a newer one has taken over.
    private func runHandovers(
        _ parts: BalancerParts, _ inheritance: NodeInheritance?, _ upgrader: Upgrader?,
        _ group: ServiceGroup
    ) async {
        do {
            if let inheritance { try await predecessor?.takeOver(parts, with: inheritance) }
        } catch {
            // No orderly stop: the node, which the old process still is, must not leave.
            predecessor?.report(error)
            Failure.exit(with: error)
        }
        if predecessor != nil { await parts.node.store?.open() }
        guard let upgrader else { return }
        await upgrader.run()
        await group.triggerGracefulShutdown()
    }

    private func result(_ body: () async throws -> Void) async -> Result<Void, any Error> {
        do { return .success(try await body()) } catch { return .failure(error) }
    }

    /// Raises the limit of open files, and returns how many players' connections the node can
    /// accept.
    private func raiseDescriptors(_ log: Logger) -> Int {
        let wanted = settings.gatewayLimits.connectionsMax
        let allowed = DescriptorLimit.raise(to: DescriptorLimit.expected(connections: wanted))
        let connections = DescriptorLimit.connections(wanted, allowed: allowed)
        if connections < wanted {
            log.warning(
                "few descriptors",
                metadata: [
                    "allowed": "\(allowed)", "connections-max": "\(wanted)",
                    "admitted": "\(connections)",
                ])
        }
        return connections
    }

    /// Starts gossip before anything else, so that the node does not start if the port is in use.
    private func startGossip(
        _ keyring: Keyring, inheriting inheritance: GossipInheritance?, log: Logger
    ) async throws -> GossipService {
        var options = settings.gossip(
            name: settings.nodeName, keyring: keyring, version: Hokmd.version)
        options.inheritance = inheritance
        if settings.keyFile == nil {
            log.warning(
                "no key file",
                metadata: ["consequence": "gossip and link are on loopback only"])
        }
        let gossip = try await ServerPorts(settings: settings).startGossip(options, log: log)
        log.info("listening", metadata: ["gossip": "\(gossip.boundAddress)"])
        return gossip
    }

    /// The node's services, in the order in which they start. They stop in reverse order.
    private func services(
        _ node: LocalNode, connectionsMax: Int, log: Logger, gossip: GossipService,
        keyring: Keyring, output: LogOutput, supervisor: Supervisor?, storeStart: StoreStart,
        inheritance: NodeInheritance?
    ) -> (all: [any Service], admin: AdminService) {
        var settings = settings
        settings.gatewayLimits.connectionsMax = connectionsMax
        let source = NodeAdminSource(
            settings: settings, node: node, gossip: gossip, output: output,
            alarms: AlarmWatch(
                node: node, gossip: gossip, founders: settings.bootstrapExpect,
                storesRooms: settings.rooms.durability != .off,
                hasWebhookURL: settings.site.webhookURL != nil))
        let cluster = ClusterService(
            gossip: gossip, node: node, log: log, hasRooms: settings.mode.hasRooms,
            storedView: storeStart.viewNumber)
        let admin = AdminService(
            settings: settings, node: node, keyring: keyring, source: source,
            inherits: inheritance != nil, log: log)
        let game = GameService(
            settings: settings, node: node, log: log, gossip: gossip, keyring: keyring,
            storeStart: storeStart, inheritance: inheritance?.players)
        let follower = KeyFollower(settings: settings, gossip: gossip, reload: reload)
        let all: [(any Service)?] = [
            cluster, supervisor, admin, game, MainNode.isBeside ? follower : nil,
        ]
        return (all.compactMap { $0 }, admin)
    }
}
