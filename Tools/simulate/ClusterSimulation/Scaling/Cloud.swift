internal import Core
internal import Gossip
internal import Policy
internal import Scaler
internal import Simulation

/// Simulates the provisioner that scalers launch servers with, and the number of players that they
/// scale for. Depending on the seed, its calls are slow, fail, hang or return a wrong result. It
/// sees the real state of all nodes.
final class Cloud {
    /// How a call to the provisioner ends.
    enum Fate: CaseIterable {
        case works, fails, worksAndSaysNot, saysAndWorksNot, hangs, worksAndHangs

        var works: Bool { self == .works || self == .worksAndSaysNot || self == .worksAndHangs }
        var answers: Bool { self != .hangs && self != .worksAndHangs }
        var isDone: Bool { self == .works || self == .saysAndWorksNot }
    }

    private struct Call {
        let at: Instant
        let action: ScalerAction
        let fate: Fate
        let desk: ScalerDesk
    }

    private struct Question {
        let at: Instant
        let request: UInt64
        let works: Bool
        let desk: ScalerDesk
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
    private(set) var isClosed = false
    /// The saved state of each scaler, by node.
    private var kept: [Int: ScalerState] = [:]
    private(set) var desks: [Int: ScalerDesk] = [:]
    /// The node of each instance, by name; nil for one that was created but never started.
    private(set) var instances: [String: Int?] = [:]
    private var calls: [Call] = []
    private var questions: [Question] = []
    private var random: Randomness
    private var changeAt = Instant.origin
    private var isCalm = false
    /// Probabilities: that a call fails, that an instance never starts, and that a crashed instance
    /// does not come back.
    private let callFaults: Double
    private let hangs: Double
    private let deaths: Double
    private let keepsState: Bool
    /// Crashed nodes that will come back.
    private var returning: Set<Int> = []
    private(set) var serving = 1
    /// The number of servers that no scaler launched.
    private var externalCount = 1
    /// Returns the real number of rooms on a node.
    private let roomCount: (Int) -> Int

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

    func desk(at index: Int, id: NodeID, name: String, now: Instant) -> ScalerDesk {
        let desk = ScalerDesk(
            index: index, id: id, name: name, cloud: self,
            restoring: keepsState ? kept[index] : nil, now: now)
        desks[index] = desk
        return desk
    }

    func keep(_ state: ScalerState, of index: Int) { kept[index] = state }

    /// The number of players that a server reports.
    func share(isDraining: Bool) -> Double {
        let all = players + policy.capacity.playersPerInstance * Double(externalCount)
        return isDraining ? 0 : all / Double(max(serving, 1))
    }

    func ask(_ action: ScalerAction, for desk: ScalerDesk) {
        let faults = Fate.allCases.dropFirst()
        let fate =
            !isCalm && random.chance(callFaults)
            ? faults.randomElement(using: &random) ?? .fails : .works
        let isSlow = !isCalm && action.id.kind == .launch && random.chance(callFaults / 2)
        let wait = random.pick(isSlow ? 1_000...9_000 : 10...800)
        calls.append(
            Call(
                at: now.advanced(by: .milliseconds(wait)), action: action, fate: fate, desk: desk))
    }

    func list(_ request: UInt64, for desk: ScalerDesk) {
        let isBad = !isCalm && random.chance(callFaults / 2)
        if isBad, random.chance(0.5) { return }
        let wait = Duration.milliseconds(random.pick(5...500))
        questions.append(
            Question(at: now.advanced(by: wait), request: request, works: !isBad, desk: desk))
    }

    // MARK: Simulation steps

    /// Advances the provisioner, and runs the checks.
    ///
    /// - Parameter isCalm: whether the faults have ended and other checks wait for all nodes to
    ///   agree. The scalers are paused during that time.
    func attend(_ world: inout World, isCalm: Bool) -> Instant {
        now = world.now
        isClosed = isCalm && !self.isCalm
        let servers = world.nodes.indices.filter { index in
            let node = world.nodes[index]
            return node.isUp && node.course == .staying && node.modes.contains(.server)
        }
        serving = servers.count
        externalCount = servers.count { index in !instances.values.contains { $0 == index } }
        change()
        bury(in: &world)
        answerCalls(in: &world)
        answerQuestions(in: world)
        desks = desks.filter { world.nodes[$0.key].isAlive }
        oracle.look(at: self, in: world)
        if let fault = oracle.fault { world.object(.scaling, fault) }
        return now.advanced(by: Self.interval)
    }

    /// Stops all faults and resumes the scalers.
    func calm() {
        (isClosed, isCalm, isAuditWritable, players) = (false, true, true, 80)
    }

    /// The time that the scalers have to reach the target, with all retries, holds and drains one
    /// after the other.
    static let calmTime = Duration.seconds(150)

    func conclude(in world: inout World) {
        oracle.conclude(self, in: world)
        if let fault = oracle.fault { world.object(.scaling, fault) }
    }

    var figures: ScalingStatistics {
        ScalingStatistics(
            launches: oracle.counts[.launch] ?? 0, drains: oracle.counts[.drain] ?? 0,
            terminations: oracle.counts[.terminate] ?? 0, spared: oracle.spared,
            instances: instances.count)
    }

    private func change() {
        guard !isCalm, now >= changeAt else { return }
        changeAt = now.advanced(by: .milliseconds(random.pick(2_000...9_000)))
        players = random.chance(0.1) ? 0 : Double(random.pick(0...230))
        if random.chance(0.1) { isAuditWritable.toggle() } else { isAuditWritable = true }
    }

    /// Decides which crashed instances come back, as if a supervisor restarted them, and which are
    /// gone. After the faults have ended, those are restarted that the cluster needs to recover.
    private func bury(in world: inout World) {
        for (_, index) in instances.sorted(by: { $0.key < $1.key }) {
            guard let index, !isGone(index, in: world), case .down = world.nodes[index].state
            else { continue }
            if !isCalm {
                guard !returning.contains(index) else { continue }
                guard random.chance(deaths) else {
                    returning.insert(index)
                    continue
                }
            }
            if !world.retire(index), isCalm { world.start(index) }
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

    func describe(_ name: String, in world: World) -> String {
        guard let index = instances[name] ?? nil else { return "\(name), never started" }
        let node = world.nodes[index]
        return "\(name) (n\(index), \(node.state), \(node.course))"
    }

    private func isGone(_ index: Int, in world: World) -> Bool {
        world.nodes[index].hasGone && !world.nodes[index].isAlive
    }

    private func answerCalls(in world: inout World) {
        let due = calls.filter { $0.at <= now }
        calls.removeAll { $0.at <= now }
        for call in due {
            var isDone = call.fate.isDone
            if call.fate.works { isDone = execute(call.action, in: &world) && isDone }
            guard call.fate.answers, desks[call.desk.index] === call.desk else { continue }
            call.desk.answers.append(
                .answer(call.action.id, isDone ? .accepted() : .refused("no luck")))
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
            oracle.noteEnd(of: name, at: index, holding: roomCount(index))
            return world.retire(index)
        }
        guard instances[name] == nil else { return true }
        guard !random.chance(isCalm ? 0 : hangs) else {
            instances[name] = .some(nil)
            return true
        }
        let index = world.addNode(founders: 0, modes: .server, name: name)
        instances[name] = index
        world.start(index)
        return true
    }

    private func answerQuestions(in world: World) {
        let due = questions.filter { $0.at <= now }
        questions.removeAll { $0.at <= now }
        for question in due where desks[question.desk.index] === question.desk {
            guard question.works else {
                question.desk.answers.append(.listFailed(request: question.request))
                continue
            }
            let listed = present(in: world).map { ListedInstance(id: InstanceID($0)) }
            question.desk.answers.append(.listed(listed, request: question.request))
        }
    }
}

/// Counts of what the scalers did in a run.
package struct ScalingStatistics: Sendable {
    package let launches: Int
    package let drains: Int
    package let terminations: Int
    /// Drains because fewer servers were needed.
    package let spared: Int
    package let instances: Int
}
