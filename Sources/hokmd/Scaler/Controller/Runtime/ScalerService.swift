package import Calls
package import Gossip
package import Link
package import Logging
package import Monitoring
internal import NIOCore
package import NIOPosix
internal import Platform
package import Sockets
internal import Synchronization

/// Starts and stops a scaler on an event loop, and returns its status to other threads.
package final class ScalerService: Sendable {
    private let loop: any EventLoop
    private let state: NIOLoopBound<ScalerLoop>
    private let latest: StatusBox
    private let comparisons: ComparisonThread

    static let notRunning = AdminRefusal.unavailable("the scaler does not run")

    /// The file in a state directory that has the scaler's state.
    package static let stateFile = "scaler.json"

    private final class StatusBox: Sendable {
        let status = Mutex<ScalerStatus?>(nil)
    }

    /// - Parameters:
    ///   - loop: the event loop of the scaler and of its connections.
    ///   - disk: a pool with one thread, for files.
    /// - Throws: an error if the policy names an unsupported provisioner, or if the state folder
    ///   can't be created.
    package static func start(
        _ options: ScalerOptions, gossip: GossipService, reports: ReportStore, loop: SocketLoop,
        disk: NIOThreadPool, log: Logger
    ) async throws -> ScalerService {
        let policy = options.configuration.policy
        let (store, machine, loaded) = try await disk.runIfActive {
            let store = try options.stateFolder.map { path throws(SystemError) in
                try ScalerStore(path)
            }
            if let file = try store?.putNewerStateAside() {
                log.warning("state of a newer release put aside", metadata: ["file": "\(file)"])
            }
            var machine = ScalerMachine(policy, settings: options.configuration.settings, at: .now)
            let records = options.stateFolder.map(RecordStore.init)
            let loaded = records?.load(policy: policy, at: .now) { day in
                machine.learn(day)
            }
            if let former = store?.state() { machine.restore(former) }
            return (store, machine, loaded)
        }
        for fault in loaded?.faults ?? [] {
            log.warning("history damaged", metadata: ["reason": "\(fault)"])
        }
        var options = options
        options.formerPlans += try await disk.runIfActive {
            store.map { UsedProvisioners(store: $0).plans } ?? []
        }
        let latest = StatusBox()
        return try await loop.submit { [options] in
            let node = try ScalerNode(
                ScalerNode.Configuration(
                    id: gossip.snapshot.own.id, cluster: options.identity.cluster,
                    hasRooms: options.hasRooms, savesState: store != nil),
                machine: machine,
                policy: PolicyStatus(
                    policy, source: options.policySource, loadedAt: .now
                ))
            let scaler = try ScalerLoop(
                options, node: node,
                records: loaded?.records ?? ClusterRecords(),
                gossip: gossip, reports: reports, loop: loop,
                disk: disk, store: store, log: log
            ) { status in latest.status.withLock { $0 = status } }
            scaler.start()
            return ScalerService(scaler, loop: loop, latest: latest)
        }.get()
    }

    private init(_ scaler: ScalerLoop, loop: any EventLoop, latest: StatusBox) {
        self.loop = loop
        state = NIOLoopBound(scaler, eventLoop: loop)
        comparisons = scaler.recorder.thread
        self.latest = latest
    }

    /// The latest status, at most a second old.
    package var status: ScalerStatus? { latest.status.withLock { $0 } }

    /// The recorded load of each minute as a CSV table, which `hokmd policy backtest` accepts as a
    /// trace.
    package func trace() async -> String {
        let minutes = try? await loop.submit { self.state.value.recorder.records.history.demand }
            .get()
        return (minutes ?? DemandHistory()).csv
    }

    /// The thread that compares policies, as /proc/self/task names it. Its CPU time is no load.
    package var idleThread: String? { comparisons.id }

    /// A copy of the records, so that the event loop need not compute the answers from them.
    package func records() async throws -> RecordsSnapshot {
        var snapshot = try await onLoop { $0.snapshot }
        _ = snapshot.records.finish(at: snapshot.now)
        return snapshot
    }

    package func switchPolicy(_ command: SelectPolicy) async throws -> ActionReport {
        try await onLoop { try $0.command { try $0.switchPolicy(command) } }
    }

    package func changeRollout(_ command: ChangeRollout) async throws -> ActionReport {
        try await onLoop { try $0.command { try $0.changeRollout(command) } }
    }

    package func changeTrial(_ command: ChangeTrial) async throws -> ActionReport {
        try await onLoop { try $0.command { try $0.changeTrial(command) } }
    }

    package func returnMachines(_ command: ReturnMachines) async throws -> ActionReport {
        try await onLoop { try $0.command { try $0.returnMachines(command) } }
    }

    package func forgetMachines(_ command: ForgetMachines) async throws -> ActionReport {
        try await onLoop { try $0.command { try $0.forgetMachines(command) } }
    }

    package func machines() async throws -> MachinesReport {
        try await onLoop { $0.snapshot.map { MachinesReport($0.machine) } }
    }

    package func trial() async throws -> TrialReport {
        try await onLoop { $0.snapshot.map { TrialReport($0.machine.roster, $0.machine.cluster) } }
    }

    /// Uses the invitation of a launch up, and returns whether it was valid.
    package func redeem(_ ticket: LaunchTicket) async -> Bool {
        (try? await onLoop { try $0.command { $0.redeem(ticket) } }) ?? false
    }

    package func rollout() async throws -> RolloutReport {
        try await onLoop { $0.snapshot?.machine.rolloutReport }
    }

    /// - Parameter body: returns nil if the scaler has stopped.
    private func onLoop<Value: Sendable>(_ body: @escaping @Sendable (ScalerLoop) throws -> Value?)
        async throws(AdminRefusal) -> Value
    {
        do {
            let value = try await loop.submit { try body(self.state.value) }.get()
            guard let value else { throw Self.notRunning }
            return value
        } catch { throw error as? AdminRefusal ?? Self.notRunning }
    }

    /// Adds what this node has found in the cluster's reports to the metrics.
    package func record(_ sample: ClusterSample) {
        loop.execute { self.state.value.recorder.record(sample, at: .now) }
    }

    /// Adds events of nodes to the timeline. Repeated events are ignored.
    package func record(_ events: [NodeEvent]) {
        loop.execute { self.state.value.recorder.record(events, at: .now) }
    }

    package func follow(_ configuration: ScalerConfiguration) {
        loop.execute { self.state.value.follow(configuration) }
    }

    /// Stops the scaler. Must be called only once.
    package func stop() async {
        try? await loop.flatSubmit { self.state.value.stop() }.get()
    }
}
