internal import Admin
internal import Calls
internal import Glibc
internal import Gossip
internal import Keys
internal import Link
internal import Logging
internal import Monitoring
internal import NIOCore
internal import NIOPosix
internal import NodeAdmin
internal import Platform
internal import Policy
internal import Provisioners
internal import Scaler
internal import ServiceLifecycle
internal import Sockets
internal import Synchronization

/// The scaler of a node, with its event loop, its threads and its provisioner. It stops before the
/// other services, so that it does not act on a cluster that this node is leaving. Launched servers
/// that end with this process are stopped last, when the cluster no longer needs them.
final class ScalerRuntime: Service {
    private let settings: Settings
    /// Why the scaler does not run yet; nil unless it waits for a valid policy.
    private let mistake = Mutex<String?>(nil)
    private let reports: ReportStore
    private let instruments: Instruments
    private let audit: AuditTrail
    private let siteEvents: SiteEvents
    private let queries: NodeQueries
    private let keyring: Keyring
    private let log: Logger
    /// The provisioner's connections need an event loop of NIO.
    private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    /// The thread for file access, one operation at a time.
    private let disk = NIOThreadPool(numberOfThreads: 1)
    /// The thread that manages processes on this machine.
    private let processes = NIOThreadPool(numberOfThreads: 1)
    /// The provisioner that starts servers as processes of this machine, if the policy names it.
    private let provisioner = Mutex<ProcessProvisioner?>(nil)
    /// Whether the launched servers end with this node: without a state directory no later scaler
    /// could find them, and after Ctrl-C the user expects an empty process list.
    private let endsServers: Mutex<Bool>
    /// A reload may change `dry-run` before the service runs.
    private let running: Mutex<(service: ScalerService?, isDryRun: Bool)>

    /// How long launched servers may take to end, if they always end with this process.
    private static let endTimeMax = Duration.seconds(1)
    /// The same for servers that would otherwise have kept running. They may have to move their
    /// rooms to other nodes first.
    private static let drainTimeMax = Duration.seconds(10)
    private static let settlingMax = Duration.seconds(2)
    /// How often an invalid policy file is read while the scaler waits for a valid one.
    private static let policyInterval = TimeAmount.milliseconds(400)

    init(
        _ settings: Settings, queries: NodeQueries, keyring: Keyring,
        reports: ReportStore, instruments: Instruments, audit: AuditTrail, siteEvents: SiteEvents,
        log: Logger
    ) {
        self.settings = settings
        self.reports = reports
        self.instruments = instruments
        self.audit = audit
        self.siteEvents = siteEvents
        self.queries = queries
        self.keyring = keyring
        self.log = log
        endsServers = Mutex(settings.serversEndWithScaler)
        running = Mutex((nil, settings.dryRun))
        disk.start()
        processes.start()
    }

    private var gossip: GossipService { queries.gossip }

    /// Nil until the scaler runs.
    var service: ScalerService? { running.withLock { $0.service } }

    var status: ScalerStatus? { service?.status }

    var policyMistake: String? { mistake.withLock { $0 } }

    func run() async throws {
        guard let initial = try? await cancelWhenGracefulShutdown(validPolicy) else { return }
        // Links use this node's instance number, which is final only now.
        await gossip.wait(within: Self.settlingMax) { $0.view != nil }
        let policy = initial.policy
        var scaling = try ProvisionerPlan(policy.provisioner).scalerSettings
        scaling.isDryRun = settings.dryRun
        scaling.launchedShare =
            Double(settings.rooms.capacity) * Double(NodeReport.Load.usualWeight)
        scaling.isLaunchedShareGuessed =
            settings.capacity == .auto && policy.provisioner.type != .process
        if [.process, .systemd].contains(policy.provisioner.type) {
            let own = Machine()
            let seats = MachineCapacity(
                cores: own.cores, memoryBytes: own.memoryBytes, servers: .max
            ).players
            scaling.machine = .init(name: settings.machineName, seats: seats)
        }
        var options = ScalerOptions(
            policy: policy, policyFile: settings.policy?.text, policySignature: initial.signature,
            settings: scaling, stateFolder: settings.stateDirectory?.text,
            identity: settings.linkIdentity(.scaler, of: gossip), keyring: keyring,
            hasRooms: settings.mode.hasRooms, ports: ports)
        options.hasKeyFile = settings.keyFile != nil
        options.inherited = settings.inheritedText
        options.inheritedOnThisMachine = settings.inheritedTextWithMachine
        if policy.provisioner.type == .systemd { writeInheritedOptions() }
        let loop = SocketLoop()
        let service = try await ScalerService.start(
            options, gossip: gossip, reports: reports, loop: loop, disk: disk, log: log)
        instruments.loops.add(loop)
        running.withLock {
            $0.service = service
            service.setDryRun($0.isDryRun)
        }
        log.info(
            "scaler runs",
            metadata: [
                "policy": "\(settings.policy?.text ?? DefaultPolicy.name)",
                "provisioner": "\(policy.provisioner.type.rawValue)",
            ])
        try? await gracefulShutdown()
        await service.stop()
    }

    /// The games of this node go on without scaling until the operator has corrected the file.
    @Sendable private func validPolicy() async throws -> InitialPolicy {
        while true {
            do {
                let policy = try await disk.runIfActive { [settings] in try InitialPolicy(settings)
                }
                mistake.withLock { $0 = nil }
                return policy
            } catch let failure as Failure {
                if mistake.withLock({ exchange(&$0, with: failure.reason) }) != failure.reason {
                    log.error("policy refused", metadata: ["reason": "\(failure.reason)"])
                }
            }
            try await group.next().scheduleTask(in: Self.policyInterval) {}.futureResult.get()
            try Task.checkCancellation()
        }
    }

    /// `systemctl start` passes no variables, so the servers' unit names this file instead.
    private func writeInheritedOptions() {
        guard let folder = getenv("XDG_RUNTIME_DIR").map({ String(cString: $0) }) else { return }
        do {
            try TextFile.write(settings.inheritedTextWithMachine, to: "\(folder)/hokmd-inherited")
        } catch {
            log.warning(
                "servers inherit no options", metadata: ["reason": "\(Failure.reason(of: error))"])
        }
    }

    /// Reads the policy file again.
    func reload() { service?.reload() }

    func setDryRun(_ isDryRun: Bool) {
        running.withLock {
            $0.isDryRun = isDryRun
            $0.service?.setDryRun(isDryRun)
        }
    }

    /// Makes the launched servers drain and end when this node stops. Without this call, they keep running if the
    /// node has a state directory.
    func endServersToo() { endsServers.withLock { $0 = true } }

    /// Ends or lists the launched servers. Called when all other services of this process have
    /// ended.
    func end() async {
        // A node that stops before its scaler has started may have servers from its former run.
        let provisioner = provisioner.withLock { $0 } ?? makeProcesses(.standard)
        do throws(ProvisionerError) {
            if endsServers.withLock({ $0 }) {
                try await provisioner.endAll(
                    within: settings.serversEndWithScaler ? Self.endTimeMax : Self.drainTimeMax)
            } else {
                logSurvivors(try await provisioner.descriptions())
            }
        } catch {
            log.error("servers left behind", metadata: ["reason": "\(error)"])
        }
        try? await processes.shutdownGracefully()
        try? await disk.shutdownGracefully()
        // The event loop is not shut down, because a provisioner's command that is still running
        // may deliver its result there.
    }

    private func logSurvivors(_ servers: [String]) {
        guard !servers.isEmpty else { return }
        log.notice(
            "launched servers keep running",
            metadata: [
                "servers": "\(servers.joined(separator: ", "))",
                "to-end-them": "send each SIGTERM, or start this node again and stop it by SIGINT",
            ])
    }

    private var ports: ScalerPorts {
        let hasAudit = settings.auditLog != nil
        let counted = instruments.counted
        return ScalerPorts(
            auditAction: { [audit] event, fields in
                guard let audit = audit.log else {
                    // The admin service opens the audit log a moment after the start.
                    if hasAudit { throw Failure(.failed, "the audit log is not open yet") }
                    return
                }
                try await audit.record(AuditEvent(event, fields))
            },
            auditEvent: { [audit] event, fields in audit.log?.note(AuditEvent(event, fields)) },
            count: { [siteEvents] action, outcome in
                siteEvents.add(action, outcome)
                switch outcome {
                case .done: counted.scalings.add()
                case .failed: counted.scalingFailures.add()
                case .unknown: counted.scalingsUnknown.add()
                }
            },
            provisioner: { self.makeProvisioner($0) },
            read: { PolicyFile.reload($0) }, parse: { PolicyFile.adopt($0, beside: $1) },
            checkServer: SyntheticMatch(settings: settings, gossip: gossip).checkServer,
            movePlayers: { [queries, log] count, balancer, delay in
                let call = MovePlayers {
                    $0.count = count
                    $0.delaySeconds = Int(delay.components.seconds)
                }
                do { _ = try await queries.send(call, to: .member(balancer)) } catch {
                    log.warning("balancer not relieved", metadata: ["reason": "\(error)"])
                }
            })
    }

    private func makeProvisioner(_ plan: ProvisionerPlan) -> any Provisioner {
        let context = ProvisionerContext(cluster: settings.cluster.text, loop: group.next()) {
            getenv($0).map { String(cString: $0) }
        }
        return plan.makeProvisioner(in: context, makeProcess: makeProcesses)
    }

    private func makeProcesses(_ plan: ProvisionerPlan.Process) -> ProcessProvisioner {
        let provisioner = ProcessProvisioner(
            settings.serverTemplate(plan), thread: processes, loop: group.next())
        self.provisioner.withLock { $0 = provisioner }
        return provisioner
    }
}
