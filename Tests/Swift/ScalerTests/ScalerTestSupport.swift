import Core
import FaultInjection
import Glibc
import Gossip
import Link
import Policy
import Testing

@testable import Provisioners
@testable import Scaler

/// The seed of the random tests. `SEED=n` in the environment replays a failure.
let testSeed: UInt64 = TestSeed.value

/// A policy with 50 players per instance. It removes an instance 20 s after the need for it has
/// ended.
func testPolicy(
    _ body: String = "buffer: {of: players, free: 20, hold: 20s}", active: String = "buffer",
    limits: String = "{min: 2, max: 6, maxUp: 3, maxDown: 2}", mode: String = "act",
    rollout: String? = nil, more: String = ""
) throws -> ScalingPolicy {
    let text = """
        apiVersion: hokmd/v1
        kind: ScalingPolicy
        policy: \(active)
        mode: \(mode)
        limits: \(limits)
        capacity: {playersPerInstance: 50, startTime: 5s}
        \(rollout.map { "rollout: {\($0)}" } ?? "")
        guards:
          missingMetrics: {staleAfter: 5s, quorum: 60%}
          failedAction: {readyWithin: 20s, backoff: 2s..15s}
          badRelease: {watch: 60s, errors: 5%}
        policies:
          \(body)
        \(more)
        """
    return try ScalingPolicy(Array(text.utf8).span, file: "p", zone: { _ in nil })
}

let monday = Moment(text: "2027-03-01T00:00Z") ?? Moment(seconds: 0)

func scaler(_ number: UInt64) -> ClusterState.Scaler {
    ClusterState.Scaler(id: NodeID(rawValue: number), name: "scaler-\(number)")
}

/// One scaler in a simulated cluster, which carries out each request at once unless a test changes
/// that.
struct ScalerFixture {
    var machine: ScalerMachine
    var now = monday
    var cluster: ClusterState
    /// The instances that the provisioner has, with their launch times.
    var provisioned: [String: Moment] = [:]
    var version = "1.0"
    /// Whether the provisioner lists the versions of its instances.
    var listsVersions = false
    /// Whether a launched instance becomes a ready server.
    var becomesReady = true
    var failsBalancers = false
    var reportsRequests = false
    var answer = ScalerAction.Answer.accepted()
    /// Whether the provisioner carries out the actions that it accepts.
    var performsAccepted = true
    var answersLists = true
    /// Whether the provisioner answers requests for actions.
    var answersCalls = true
    var writesAudits = true
    var followsRoles = true
    /// Why synthetic matches fail; nil if they pass.
    var checkFailure: String?
    /// The number of players in the whole cluster.
    var players = 0.0
    /// Servers that are ready, but have not reported any measurement yet.
    var silent: Set<String> = []
    var performed: [ScalerAction] = []
    /// The outcomes of actions in their order, such as `launch:auto-1 done`.
    var outcomes: [String] = []
    /// The connections of each balancer that has any.
    var connections: [String: Int] = [:]
    /// The share of a balancer's CPU that one connection takes.
    var connectionCPU = 0.0
    var connectionsMax = 100
    var otherConnectionsMax: [String: Int] = [:]
    /// The lists that the DNS command got, and why it fails.
    var published: [[String]] = []
    var publicationFailure: String?
    /// The answers of the hosts that fail their health checks.
    var health: [String: HealthCheck.Answer] = [:]
    /// The public address and the failure that the provisioner lists for an instance.
    var listedHosts: [String: String] = [:]
    var listedFailures: [String: String] = [:]
    /// Why lists fail; nil if they succeed.
    var listFailure: String?
    /// How many seconds a list takes.
    var listSeconds = 0
    private var openList: (request: UInt64, instances: [ListedInstance], dueAt: Moment)?
    private(set) var all: [ScalerEffect] = []

    init(
        _ policy: ScalingPolicy, settings: ScalerSettings = ScalerSettings(), number: UInt64 = 1
    ) {
        machine = ScalerMachine(policy, settings: settings, at: monday)
        cluster = ClusterState(
            own: scaler(number), seesMajority: true, scalers: [scaler(number)], servers: [])
    }

    mutating func run(_ seconds: Int) {
        for _ in 0..<seconds { turn() }
    }

    /// Advances the time by one second.
    mutating func turn() {
        now = now + .seconds(1)
        report()
        machine.update(cluster)
        answerListIfDue()
        performEffects()
    }

    private mutating func answerListIfDue() {
        guard let list = openList, list.dueAt <= now else { return }
        openList = nil
        if let listFailure {
            machine.handleListFailure(request: list.request, reason: listFailure)
        } else {
            machine.handleList(list.instances, request: list.request)
        }
    }

    /// Carries out the scaler's effects until there are none left.
    mutating func performEffects() {
        var effects = machine.advance(to: now)
        while !effects.isEmpty {
            all += effects
            for effect in effects { carryOut(effect) }
            machine.update(cluster)
            effects = machine.advance(to: now)
        }
    }

    private mutating func carryOut(_ effect: ScalerEffect) {
        switch effect {
        case .audit(let action): machine.handleAuditResult(action.id, writesAudits)
        case .list(let request):
            guard answersLists else { return }
            let listed = provisioned.keys.sorted().map { name in
                var instance = ListedInstance(
                    id: InstanceID(name), launchedAt: provisioned[name],
                    version: listsVersions ? version : nil)
                instance.addresses =
                    listedHosts[name].flatMap { Address(host: $0, port: 0) }.map { [$0] } ?? []
                instance.failure = listedFailures[name]
                return instance
            }
            openList = (request, listed, now + .seconds(listSeconds))
            answerListIfDue()
        case .checkHealth(let addresses):
            let answers = addresses.map { ($0, health[$0.host] ?? .ready) }
            machine.handleHealth(Dictionary(uniqueKeysWithValues: answers))
        case .perform(let action):
            performed.append(action)
            guard answersCalls else { return }
            perform(action)
            machine.handleAnswer(to: action.id, answer)
        case .conclude(let action, let outcome, _):
            outcomes.append("\(action.id) \(outcome)")
        case .publish(let hosts, _, _):
            published.append(hosts)
            machine.handlePublication(failure: publicationFailure, at: now)
        case .forget(let node): change(node) { $0.state = .left }
        case .rollout(.assign(let role, let server)):
            if followsRoles { change(server.name) { $0.role = role } }
        case .rollout(.check(let server)): machine.handleCheck(of: server, failure: checkFailure)
        case .share, .weigh, .rollout, .record, .keep, .alarm, .ended, .release, .cordon,
            .movePlayers:
            break
        }
    }

    /// Carries out an action that had got no answer before.
    mutating func carryOut(_ id: ScalerAction.ID) {
        perform(ScalerAction(id, reason: ""))
        machine.handleAnswer(to: id, answer)
    }

    private mutating func perform(_ action: ScalerAction) {
        guard answer == .accepted(), performsAccepted else { return }
        let name = action.id.subject
        switch action.id.kind {
        case .launch where action.instance?.mode == "balancer":
            provisioned[name] = now
            guard becomesReady, !failsBalancers else { return }
            addBalancer(name, at: "198.18.0.\(name.dropFirst(6))")
            change(name) { [version] in $0.version = action.version ?? version }
        case .launch:
            provisioned[name] = now
            if becomesReady { serve(name, version: action.version ?? version) }
            if machine.state.instances.contains(where: {
                $0.id.name == name && machine.rollouts.startsOnStandby($0)
            }) {
                change(name) { $0.role = .standby }
            }
        case .drain: change(name) { ($0.state, $0.isInView, $0.rooms) = (.left, false, 0) }
        case .terminate: provisioned[name] = nil
        case .rollBack: break
        }
    }

    mutating func serve(_ name: String, version: String = "1.0", rooms: Int = 0) {
        cluster.servers.removeAll { $0.name == name }
        cluster.servers.append(
            .init(name: name, version: version, state: .ready, isInView: true, rooms: rooms))
    }

    mutating func addBalancer(_ name: String, at host: String) {
        var balancer = ClusterState.Server(
            name: name, version: version, state: .ready, isInView: true)
        balancer.address = Address(host: host, port: 7946)
        cluster.balancers.append(balancer)
    }

    mutating func change(_ name: String, _ body: (inout ClusterState.Server) -> Void) {
        if let index = cluster.balancers.firstIndex(where: { $0.name == name }) {
            body(&cluster.balancers[index])
        }
        guard let index = cluster.servers.firstIndex(where: { $0.name == name }) else { return }
        body(&cluster.servers[index])
    }

    mutating func kill(_ name: String) {
        provisioned[name] = nil
        change(name) { ($0.state, $0.isInView) = (.failed, false) }
    }

    private mutating func report() {
        for balancer in cluster.balancers where balancer.state.isPresent {
            let count = connections[balancer.name] ?? 0
            var status = NodeReport.Status(connections: count, memoryBytes: 0)
            status.metrics = ReportedMetrics(instance: 1, uptimeSeconds: 1)
            status.metrics?.connectionsMax = otherConnectionsMax[balancer.name] ?? connectionsMax
            let values = [Metric.cpu.rawValue: Double(count) * connectionCPU]
            machine.balancers.receive(
                NodeReport(node: balancer.name, instance: 1, values: values, status: status),
                at: now)
        }
        let serving = cluster.servers.filter { $0.state == .ready && !silent.contains($0.name) }
        for server in serving {
            var values: [Metric: Double] = [.players: players / Double(serving.count), .cpu: 0.5]
            if reportsRequests { values[.requests] = 0 }
            machine.receive(values, from: server.name, at: now)
        }
    }

    /// The actions since the last call, in their order, such as `launch:auto-1`.
    mutating func takeActions() -> [String] {
        defer { performed.removeAll() }
        return performed.map(\.id.description)
    }

    mutating func takeEffects() -> [ScalerEffect] {
        defer { all.removeAll() }
        return all
    }

    var phases: [String] {
        machine.report.instances.map { "\($0.id) \($0.state.rawValue)" }
    }
}
