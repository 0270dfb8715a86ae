internal import Core
internal import Gossip
internal import Link
internal import Policy
internal import Provisioners
internal import Scaler
internal import Simulation

/// Simulates the provisioner that scalers launch servers with, and the number of players that they
/// scale for. Depending on the seed, its calls are slow, fail, hang or return a wrong result. It
/// sees the real state of all nodes.
final class Cloud {
    /// How a call to the provisioner ends.
    enum CallResult: CaseIterable {
        case works, fails, worksButReportsFailure, failsButReportsSuccess, hangs, worksAndHangs

        var works: Bool {
            self == .works || self == .worksButReportsFailure || self == .worksAndHangs
        }
        var answers: Bool { self != .hangs && self != .worksAndHangs }
        var reportsSuccess: Bool { self == .works || self == .failsButReportsSuccess }
    }

    private struct Call {
        let at: Instant
        let action: ScalerAction
        let result: CallResult
        let scaler: SimulatedScaler
    }

    private struct ListRequest {
        let at: Instant
        let request: UInt64
        let works: Bool
        let scaler: SimulatedScaler
    }

    let policy: ScalingPolicy
    let settings: ScalerSettings
    let bug: InjectedClusterBug
    let oracle: ScalingOracle
    /// Players who need launched servers. The servers that existed before are full.
    private(set) var players = 20.0
    private(set) var now = Instant.origin
    private(set) var isAuditWritable = true
    /// Whether scalers are paused while the other checks wait for all nodes to agree.
    private(set) var isPaused = false
    /// The saved state of each scaler, by node.
    private var savedStates: [Int: [UInt8]] = [:]
    private(set) var scalers: [Int: SimulatedScaler] = [:]
    /// The node of each instance, by name; nil for one that was created but never started.
    private(set) var instances: [String: Int?] = [:]
    private var calls: [Call] = []
    private var listRequests: [ListRequest] = []
    private var random: Randomness
    private var changeAt = Instant.origin
    private var haveFaultsEnded = false
    /// Probabilities: that a call fails, that an instance never starts, and that a crashed instance
    /// does not come back.
    private let callFaults: Double
    private let hangs: Double
    private let deaths: Double
    /// Whether the scalers have a state directory.
    let keepsState: Bool
    /// Crashed nodes that will come back.
    private var returning: Set<Int> = []
    private(set) var serving = 1
    /// The number of servers that no scaler launched.
    private var externalCount = 1
    /// Returns the real number of rooms on a node.
    private let roomCount: (Int) -> Int

    /// The capacity that every server reports, in players.
    static let serverCapacity = 50
    private static let interval = Duration.milliseconds(100)

    init(seed: UInt64, bug: InjectedClusterBug, roomCount: @escaping (Int) -> Int) {
        random = Randomness(seed: seed)
        self.roomCount = roomCount
        self.bug = bug
        policy = Self.policy()
        var settings = ScalerSettings()
        settings.listEvery = .seconds(1)
        settings.outcomeWithin = .seconds(8)
        settings.meetWithin = .seconds(6)
        settings.launchedShare = Double(Self.serverCapacity) * Double(NodeReport.Load.usualWeight)
        self.settings = settings
        callFaults = [0, 0, 0.1, 0.4][random.pick(0...3)]
        hangs = [0, 0, 0.1, 0.3][random.pick(0...3)]
        deaths = [0, 0.5, 1][random.pick(0...2)]
        keepsState = random.chance(0.5)
        oracle = ScalingOracle(policy)
    }

    /// The policy of the simulated scalers: 50 players per server, and a server that is not needed
    /// is drained after 10 s.
    private static func policy() -> ScalingPolicy {
        let text = """
            apiVersion: hokmd/v1
            kind: ScalingPolicy
            policy: few
            limits: {min: 1, max: 4, maxUp: 2, maxDown: 1}
            capacity: {playersPerInstance: 50, startTime: 5s}
            guards:
              missingMetrics: {staleAfter: 5s, quorum: 60%}
              failedAction: {readyWithin: 12s, backoff: 1s..4s}
            policies: {few: {buffer: {of: players, free: 10, hold: 10s}}}
            """
        do {
            return try ScalingPolicy(Array(text.utf8).span, file: "policy", zone: { _ in nil })
        } catch {
            preconditionFailure("\(error)")
        }
    }

    // MARK: Scalers

    func register(_ scaler: SimulatedScaler) { scalers[scaler.index] = scaler }

    func save(_ state: [UInt8], of index: Int) { savedStates[index] = state }

    func savedState(of index: Int) -> ScalerState? {
        savedStates[index].flatMap { ScalerState(decoding: $0) }
    }

    /// The number of players that a server reports.
    func share(isDraining: Bool) -> Double {
        let all = players + policy.capacity.size(learned: nil).players * Double(externalCount)
        return isDraining ? 0 : all / Double(max(serving, 1))
    }

    func call(_ action: ScalerAction, for scaler: SimulatedScaler) {
        let faults = CallResult.allCases.dropFirst()
        let result =
            !haveFaultsEnded && random.chance(callFaults)
            ? faults.randomElement(using: &random) ?? .fails : .works
        let isSlow = !haveFaultsEnded && random.chance(callFaults / 2)
        let wait = random.pick(isSlow ? 1_000...9_000 : 10...800)
        calls.append(
            Call(
                at: now.advanced(by: .milliseconds(wait)), action: action, result: result,
                scaler: scaler))
    }

    func list(_ request: UInt64, for scaler: SimulatedScaler) {
        let isBad = !haveFaultsEnded && random.chance(callFaults / 2)
        if isBad, random.chance(0.5) { return }
        let wait = Duration.milliseconds(random.pick(5...500))
        listRequests.append(
            ListRequest(at: now.advanced(by: wait), request: request, works: !isBad, scaler: scaler)
        )
    }

    // MARK: Simulation steps

    /// Advances the provisioner, and runs the checks.
    ///
    /// - Parameter haveFaultsEnded: whether the faults have ended and other checks wait for all nodes to
    ///   agree. The scalers are paused during that time.
    func control(_ world: inout World, haveFaultsEnded: Bool) -> Instant {
        now = world.now
        isPaused = haveFaultsEnded && !self.haveFaultsEnded
        let servers = world.nodes.indices.filter { index in
            let node = world.nodes[index]
            return node.isUp && node.lifecycle == .staying && node.modes.contains(.server)
        }
        serving = servers.count
        externalCount = servers.count { index in !instances.values.contains { $0 == index } }
        changeLoad()
        handleCrashes(in: &world)
        answerCalls(in: &world)
        startLateInstances(in: &world)
        answerListRequests(in: world)
        scalers = scalers.filter { world.nodes[$0.key].isAlive }
        oracle.checkInstanceCount(of: self, in: world)
        if let fault = oracle.fault { world.reportViolation(.scaling, fault) }
        return now.advanced(by: Self.interval)
    }

    /// Stops all faults and resumes the scalers.
    func endFaults() {
        isPaused = false
        haveFaultsEnded = true
        isAuditWritable = true
        players = 80
    }

    /// The time that the scalers have to reach the target, with all retries, holds and drains one
    /// after the other.
    static let recoveryTime = Duration.seconds(150)

    func conclude(in world: inout World) {
        oracle.conclude(self, in: world)
        if let fault = oracle.fault { world.reportViolation(.scaling, fault) }
    }

    var statistics: ScalingStatistics {
        ScalingStatistics(
            launches: oracle.counts[.launch] ?? 0, drains: oracle.counts[.drain] ?? 0,
            terminations: oracle.counts[.terminate] ?? 0, spared: oracle.spared,
            instances: instances.count)
    }

    private func changeLoad() {
        guard !haveFaultsEnded, now >= changeAt else { return }
        changeAt = now.advanced(by: .milliseconds(random.pick(2_000...9_000)))
        players = random.chance(0.1) ? 0 : Double(random.pick(0...230))
        if random.chance(0.1) { isAuditWritable.toggle() } else { isAuditWritable = true }
    }

    /// Decides which crashed instances come back, as if a supervisor restarted them, and which are
    /// gone. After the faults have ended, those are restarted that the cluster needs to recover.
    private func handleCrashes(in world: inout World) {
        for (_, index) in instances.sorted(by: { $0.key < $1.key }) {
            guard let index, !isGone(index, in: world), case .down = world.nodes[index].state
            else { continue }
            if !haveFaultsEnded {
                guard !returning.contains(index) else { continue }
                guard random.chance(deaths) else {
                    returning.insert(index)
                    continue
                }
            }
            if !world.retire(index), haveFaultsEnded { world.start(index) }
        }
        returning = returning.filter { !world.nodes[$0].isAlive }
    }

    /// The names of all instances that exist at the provisioner.
    func present(in world: World) -> [String] {
        instances.keys.sorted().filter { name in
            guard let index = instances[name] ?? nil else { return true }
            return !isGone(index, in: world)
        }
    }

    func hasLaunched(_ id: NodeID) -> Bool { instances.keys.contains { NodeID(name: $0) == id } }

    func describe(_ name: String, in world: World) -> String {
        guard let index = instances[name] ?? nil else { return "\(name), never started" }
        let node = world.nodes[index]
        return "\(name) (n\(index), \(node.state), \(node.lifecycle))"
    }

    private func isGone(_ index: Int, in world: World) -> Bool {
        world.nodes[index].hasGone && !world.nodes[index].isAlive
    }

    private func answerCalls(in world: inout World) {
        // No server may start later, while the other checks expect the cluster to be at rest.
        let end = isPaused ? .never : now
        let due = calls.filter { $0.at <= end }
        calls.removeAll { $0.at <= end }
        for call in due {
            var reportsSuccess = call.result.reportsSuccess
            if call.result.works {
                reportsSuccess = execute(call.action, in: &world) && reportsSuccess
            }
            guard call.result.answers, scalers[call.scaler.index] === call.scaler else { continue }
            call.scaler.inbox.append(
                .answered(
                    call.action.id, reportsSuccess ? .accepted() : .refused("simulated failure")))
        }
    }

    private func execute(_ action: ScalerAction, in world: inout World) -> Bool {
        let name = action.id.subject
        guard action.id.kind == .launch else {
            guard let found = instances[name] else { return true }
            guard let index = found else {
                instances.removeValue(forKey: name)
                return true
            }
            if isGone(index, in: world) { return true }
            oracle.checkTermination(of: name, at: index, holding: roomCount(index), in: world)
            return world.retire(index)
        }
        guard instances[name] == nil else { return true }
        // A fault may have added a server of that name.
        guard !world.hasNode(named: name) else { return false }
        guard !random.chance(haveFaultsEnded ? 0 : hangs) else {
            instances[name] = .some(nil)
            return true
        }
        start(name, in: &world)
        return true
    }

    private func start(_ name: String, in world: inout World) {
        let index = world.addNode(founders: 0, modes: .server, name: name)
        instances[name] = index
        world.start(index)
    }

    /// An instance that has hung may start at the worst moment: while the call that ends it is under way.
    private func startLateInstances(in world: inout World) {
        for id in calls.map(\.action.id) where id.kind == .terminate && !haveFaultsEnded {
            if instances[id.subject] == .some(nil), random.chance(0.3),
                !world.hasNode(named: id.subject)
            {
                start(id.subject, in: &world)
            }
        }
    }

    private func answerListRequests(in world: World) {
        let due = listRequests.filter { $0.at <= now }
        listRequests.removeAll { $0.at <= now }
        for list in due where scalers[list.scaler.index] === list.scaler {
            guard list.works else {
                list.scaler.inbox.append(.listFailed("simulated failure", request: list.request))
                continue
            }
            let listed = present(in: world).map { ListedInstance(id: InstanceID($0)) }
            list.scaler.inbox.append(.listed(listed, request: list.request))
        }
    }
}
