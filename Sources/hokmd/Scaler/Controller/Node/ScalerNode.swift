internal import Calls
package import Core
package import Link
internal import Policy
internal import Provisioners
package import YAML

/// Everything that the scaler of one node decides: events and the time go in, effects come out.
///
/// `ScalerMachine` decides which servers to launch and to end. This type connects it to the
/// cluster: it routes messages between scalers, holds effects back until the state is on disk, and
/// applies changes of the policy. `ScalerLoop` drives it in the product, and `SimulatedScaler`
/// in the simulator.
package struct ScalerNode {
    package struct Configuration: Sendable {
        var id: NodeID
        var cluster: String
        /// Whether this process is also a server. The scaler has no link to that server.
        var hasRooms: Bool
        /// Whether the node has a state directory.
        var savesState: Bool

        package init(id: NodeID, cluster: String, hasRooms: Bool, savesState: Bool) {
            self.id = id
            self.cluster = cluster
            self.hasRooms = hasRooms
            self.savesState = savesState
        }
    }

    package private(set) var machine: ScalerMachine
    private(set) var plan: ProvisionerPlan
    /// Events that go to the other scalers with each state.
    var sharedEvents: [TimelineEvent] = []
    private let configuration: Configuration
    private var policy: PolicyStatus
    private var linkedServers: Set<NodeID> = []
    private var saver = StateSaver()
    /// Effects of the machine, in their order, that wait until the state before them is saved.
    private var queued: [ScalerEffect] = []
    private var effects: [Effect] = []

    /// The longest time between two ticks, even if the clock was set back.
    private static let tickMax = Duration.seconds(1)
    /// How many servers forward a state to the other scalers. Each sends it to all scalers that
    /// are linked to it; there are two because one may be failing.
    private static let forwardersCount = 2

    /// - Throws: if the policy's provisioner is unsupported or has invalid settings.
    package init(
        _ configuration: Configuration, machine: ScalerMachine, policy: PolicyStatus
    ) throws(YAMLError) {
        self.configuration = configuration
        self.machine = machine
        self.policy = policy
        plan = try ProvisionerPlan(policy.policy.provisioner)
    }

    var status: ScalerStatus {
        var policy = policy
        if machine.selection.isOverridden { policy.policy = machine.policy }
        let report = machine.report
        return ScalerStatus(
            report: report, policy: policy, provisioner: provisionerName,
            isDryRun: machine.context.settings.isDryRun,
            storeFault: report.isActing ? saver.failure : nil,
            override: machine.selection.override)
    }

    private var provisionerName: String { policy.policy.provisioner.type.rawValue }

    /// Returns the effects of an event. The caller carries them out in their order.
    ///
    /// - Parameter cluster: returns the present state of the cluster. It is not called for load
    ///   reports, which are the most frequent events.
    package mutating func handle(
        _ event: Event, now: Moment, cluster: () -> ClusterState
    ) -> [Effect] {
        switch event {
        case .tick: advance(to: now, in: cluster())
        case .linkUp(let server): linkedServers.insert(server)
        case .linkDown(let server): linkedServers.remove(server)
        case .serverLoad(let load, let server):
            effects += [.storeLoad(load, of: server), .confirmAlive(server)]
        case .report(let report): machine.receive(report, at: now)
        case .ownReport(let report):
            machine.receive(report, at: now)
            // A server sends its reports itself. For another node, one server forwards them.
            guard !configuration.hasRooms, let server = linkedServers.min() else { break }
            effects.append(.send(.nodeReport, report.encode(), to: server))
        case .sharedState(let message):
            guard message.scaler != configuration.id else { break }
            guard let state = ScalerState(decoding: message.bytes) else {
                effects.append(.log(.invalidState(from: message.scaler)))
                break
            }
            advance(to: now, in: cluster()) { $0.handleSharedState(state, from: message.scaler) }
        case .configured(let new): apply(new, now: now, in: cluster())
        case .saved(let failure):
            if let failure, saver.failure == nil { effects.append(.log(.saveFailed(failure))) }
            saver.finish(failure: failure)
        case .audited(let action, let isWritten):
            advance(to: now, in: cluster()) { $0.handleAuditResult(action, isWritten) }
        case .answered(let action, let answer):
            advance(to: now, in: cluster()) { $0.handleAnswer(to: action, answer) }
        case .checked(let server, let failure):
            advance(to: now, in: cluster()) { $0.handleCheck(of: server, failure: failure) }
        case .published(let failure):
            advance(to: now, in: cluster()) { $0.handlePublication(failure: failure, at: now) }
        case .healthChecked(let answers):
            advance(to: now, in: cluster()) { $0.handleHealth(answers) }
        case .listed(let instances, let request, let defaultVersion):
            machine.commands.defaultVersion = defaultVersion
            advance(to: now, in: cluster()) { $0.handleList(instances, request: request) }
        case .listFailed(let reason, let request):
            effects.append(.log(.listFailed(reason)))
            advance(to: now, in: cluster()) {
                $0.handleListFailure(request: request, reason: reason)
            }
        }
        while !saver.isSaving, !queued.isEmpty {
            translate(queued.removeFirst(), now: now, cluster: cluster)
        }
        defer { effects = [] }
        return effects
    }

    // MARK: Inputs of the machine

    /// Handles an operator's switch of the policy. It takes effect with the next event.
    mutating func switchPolicy(_ command: SelectPolicy) throws(AdminRefusal) -> ActionReport {
        try machine.switchPolicy(command)
    }

    /// Handles an operator's command about rollouts. It takes effect with the next event.
    mutating func changeRollout(_ command: ChangeRollout) throws(AdminRefusal) -> ActionReport {
        try machine.changeRollout(command, refusal: plan.refusal(ofVersion:))
    }

    /// Handles an operator's command about a trial. It takes effect with the next event.
    mutating func changeTrial(_ command: ChangeTrial) throws(AdminRefusal) -> ActionReport {
        try machine.changeTrial(command)
    }

    /// Handles an operator's return of machines. It takes effect with the next event.
    mutating func returnMachines(_ command: ReturnMachines) throws(AdminRefusal) -> ActionReport {
        try machine.returnMachines(command)
    }

    mutating func forgetMachines(_ command: ForgetMachines) throws(AdminRefusal) -> ActionReport {
        try machine.forgetMachines(command)
    }

    mutating func redeem(_ ticket: LaunchTicket) -> Bool { machine.redeem(ticket) }

    /// Keeps the remaining time of the policy's waits when the clock has jumped back. The machine
    /// does that itself for a jump ahead.
    mutating func shiftWaits(by jump: Duration) {
        machine.planner.shiftWaits(by: jump)
    }

    /// Restores the forecasts and the use of the day's budget after a jump of the clock.
    mutating func restore(forecasts: PolicyEngine, spent: Double, on day: Int64) {
        machine.planner.engine.adoptForecasts(of: forecasts)
        var state = machine.engine.state
        state.spent = max(spent, state.day == day ? state.spent : 0)
        state.day = day
        machine.planner.engine.resume(state)
    }

    private mutating func advance(
        to now: Moment, in cluster: ClusterState,
        after input: (inout ScalerMachine) -> Void = { _ in }
    ) {
        machine.update(cluster)
        input(&machine)
        queued += machine.advance(to: now)
        let delay = min(max(machine.nextDeadline - now, .zero), Self.tickMax)
        effects += [.publishStatus, .scheduleTick(after: delay)]
    }

    private mutating func apply(_ new: ScalerConfiguration, now: Moment, in cluster: ClusterState) {
        policy.author = new.author
        if let reason = new.refusal, reason != policy.refusal {
            policy.refusals += 1
            effects.append(.log(.policyRefused(file: policy.source, reason: reason)))
        }
        policy.refusal = new.refusal
        if new.policy != policy.policy {
            policy.policy = new.policy
            policy.loadedAt = now
            policy.loads += 1
            effects.append(.log(.policyLoaded(file: policy.source, name: new.policy.active)))
        }
        // The caller has checked the policy.
        if let other = try? ProvisionerPlan(new.policy.provisioner), other != plan {
            plan = other
            effects.append(.replaceProvisioner(other))
        }
        advance(to: now, in: cluster) { $0.reload(new.policy, settings: new.settings) }
    }

    // MARK: Effects of the machine

    private mutating func translate(
        _ effect: ScalerEffect, now: Moment, cluster: () -> ClusterState
    ) {
        switch effect {
        case .audit(let action): effects.append(.audit(action))
        case .perform(let action): perform(action, now: now, cluster: cluster)
        case .conclude(let action, let outcome, let place):
            effects.append(.log(.actionEnded(action, outcome, place: place)))
        case .release(let instance): effects.append(.log(.released(instance)))
        case .list(let request): effects.append(.list(request: request))
        case .share(let state): share(state, now: now)
        case .weigh(let name, let weight):
            let server = NodeID(name: name)
            effects.append(
                server == configuration.id && configuration.hasRooms
                    ? .setOwnWeight(weight)
                    : .send(.weight, ServerWeight.encode(weight), to: server))
        case .forget(let name):
            effects += [.log(.forgotten(node: name)), .forget(NodeID(name: name))]
        case .record(let decision): effects += [.log(.decided(decision)), .storeDecision(decision)]
        case .rollout(.changed(let status)): effects.append(.log(.rollout(status)))
        case .rollout(.skipped(let version)):
            effects.append(.log(.rolloutSkipped(version: version)))
        case .rollout(.assign(let role, let server)):
            effects.append(.send(.weight, role.encode(), to: NodeID(name: server.name)))
        case .rollout(.check(let server)): effects.append(.check(server))
        case .keep(let minute): effects.append(.storeMinute(minute))
        case .ended(let servers): effects.append(.confirmEnded(servers))
        case .cordon(let request): effects.append(.cordon(request))
        case .publish(let hosts, let plan, let isNews):
            effects.append(.publish(hosts, plan, isNews: isNews))
        case .checkHealth(let addresses): effects.append(.checkHealth(addresses))
        case .movePlayers(let count, let node, let delay):
            effects.append(.movePlayers(count, from: node, after: delay))
        case .alarm(let alarm, let isRaised):
            let text = machine.alarms.raised.first { $0.alarm == alarm }?.text
            effects.append(.log(.alarm(alarm, isRaised: isRaised, text: text)))
        }
    }

    private mutating func perform(
        _ action: ScalerAction, now: Moment, cluster: () -> ClusterState
    ) {
        effects.append(.log(.actionStarted(action)))
        guard let instance = action.instance else { return }
        switch action.id.kind {
        case .launch:
            var request = LaunchRequest(
                instance, version: action.version, labels: ["cluster": configuration.cluster],
                join: cluster().joinAddresses.map(\.description))
            if let entry = machine.instances.first(where: { $0.id == instance }) {
                request.isVersionRequired = entry.release != nil
                request.alternative = entry.alternative
                if machine.rollouts.startsOnStandby(entry) { request.options["standby"] = "true" }
            }
            effects.append(.launch(request, action))
        case .drain:
            effects.append(.drain(NodeID(name: instance.name), action))
            // Gossip returns no answer. The server's own announcement shows the outcome.
            advance(to: now, in: cluster()) { $0.handleAnswer(to: action.id, .accepted()) }
        case .terminate: effects.append(.terminate(instance, action))
        case .rollBack: break
        }
    }

    /// Sends the state to the other scalers, without a guarantee of delivery, and saves it.
    private mutating func share(_ state: ScalerState, now: Moment) {
        let bytes = state.encode(events: sharedEvents)
        if bytes.count > ScalerMessage.bytesMax {
            effects.append(.log(.stateTooLarge(bytes: bytes.count)))
        } else {
            let payload = ScalerMessage(scaler: configuration.id, bytes: bytes).encode()
            for server in linkedServers.sorted().prefix(Self.forwardersCount) {
                effects.append(.send(.scaler, payload, to: server))
            }
        }
        if configuration.savesState, saver.begin(state, at: now) { effects.append(.save(bytes)) }
    }
}

/// The status of a scaler, for the dashboard and `hokmd status`.
package struct ScalerStatus: Sendable {
    package var report: ScalerReport
    package var policy: PolicyStatus
    package var provisioner: String
    package var isDryRun: Bool
    /// Why the scaler's state can't be written to its directory; nil if it can, or if there is no
    /// directory. Only the active scaler writes it.
    package var storeFault: String?
    package var override: PolicyOverride?
    /// Nil unless this scaler is the active one.
    package var metrics: ScalerMetrics?
}

/// Decides which of the scaler's states are written to disk, and tracks the running write.
struct StateSaver {
    private(set) var isSaving = false
    /// Why the last write failed; nil if it succeeded.
    private(set) var failure: String?
    private var last: (state: ScalerState, at: Moment)?

    /// The interval between two writes while no instance changes. Losing this time is harmless.
    private static let interval = Duration.seconds(10)

    /// - Returns: whether the caller must write the state and then call `finish`.
    mutating func begin(_ state: ScalerState, at now: Moment) -> Bool {
        if let last, last.state.instances == state.instances, last.state.serial == state.serial,
            last.state.versions == state.versions, last.state.override == state.override,
            last.state.rollouts == state.rollouts,
            last.state.balancers.map(\.instances) == state.balancers.map(\.instances),
            last.at <= now, now - last.at < Self.interval
        {
            return false
        }
        last = (state, now)
        isSaving = true
        return true
    }

    mutating func finish(failure: String?) {
        isSaving = false
        self.failure = failure
    }
}
