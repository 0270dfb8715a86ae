import Policy
import Testing

@testable import Provisioners
@testable import Scaler

/// Runs the real `ScalerMachine` on virtual time against a real provisioner. Each server that runs
/// is a member of a simulated cluster.
struct ContractScaler {
    /// Called after each launch and termination. If it returns true, the scaler has ended without
    /// receiving the answer, and starts again.
    var hasEnded: () -> Bool = { false }
    /// Whether a restarted scaler finds the state that it saved.
    var keepsState = true
    private(set) var restarts = 0
    private(set) var drained: [String] = []

    private let subject: ContractSubject
    private var provisioner: any Provisioner
    private var fixture: ScalerFixture
    private var saved: ScalerState?
    private var errors: [String] = []

    /// Virtual seconds. The longest wait of the scaler is for a lost server.
    private static let turnsMax = 1_000

    init(_ subject: ContractSubject) throws {
        self.subject = subject
        provisioner = try subject.makeProvisioner()
        fixture = ScalerFixture(try Self.policy(servers: 1), settings: subject.settings)
        (fixture.answersLists, fixture.answersCalls) = (false, false)
    }

    private static func policy(servers: Int) throws -> ScalingPolicy {
        try testPolicy(
            "some: {fixed: \(servers)}", active: "some",
            limits: "{min: \(servers), max: \(servers), maxUp: 3, maxDown: 2}")
    }

    /// Starts two servers, and removes the older one, which has fewer rooms. An engine that chose
    /// by itself would remove the newer one.
    mutating func scaleOutAndIn() async throws {
        let both = try await scale(to: 2)
        #expect(try await scale(to: 1) == [both[1]])
        #expect(drained.last == both[0])
    }

    /// Runs until so many servers are ready, and the scaler's roster has exactly those that run.
    ///
    /// - Parameter gone: a server that must have ended by then.
    /// - Returns: their names, oldest first.
    mutating func scale(to count: Int, without gone: String = "") async throws -> [String] {
        fixture.machine.reload(try Self.policy(servers: count))
        var running: [String] = []
        var isSettled: Bool {
            running.count == count && fixture.phases == running.map { "\($0) ready" }
                && !running.contains(gone)
        }
        for _ in 0..<Self.turnsMax {
            running = try updateCluster()
            if isSettled { break }
            fixture.turn()
            for effect in fixture.takeEffects() {
                guard try await perform(effect) else { break }
            }
        }
        try #require(
            isSettled, "running: \(running), roster: \(fixture.phases), errors: \(errors.suffix(3))"
        )
        return running
    }

    private mutating func updateCluster() throws -> [String] {
        let running = try subject.running().sorted { InstanceID($0) < InstanceID($1) }
        try #require(Set(running).count == running.count, "launched twice: \(running)")
        for name in running where !fixture.cluster.servers.contains(where: { $0.name == name }) {
            fixture.serve(
                name, rooms: Int(InstanceID(name).serial(prefix: subject.settings.namePrefix) ?? 1))
        }
        for server in fixture.cluster.servers
        where server.state == .ready && !running.contains(server.name) {
            fixture.kill(server.name)
        }
        return running
    }

    /// - Returns: false if the scaler has restarted, which drops its remaining effects.
    private mutating func perform(_ effect: ScalerEffect) async throws -> Bool {
        switch effect {
        case .share(let state): saved = state
        case .list(let request):
            do {
                fixture.machine.handleList(try await provisioner.list(), request: request)
            } catch {
                errors.append("\(error)")
                fixture.machine.handleListFailure(request: request, reason: "no luck")
            }
        case .perform(let action) where action.id.kind == .drain:
            drained.append(action.id.subject)
            fixture.carryOut(action.id)
        case .perform(let action):
            let answer = try await call(action)
            if hasEnded() {
                try restart()
                return false
            }
            fixture.machine.handleAnswer(to: action.id, answer)
        case .release(let id): Issue.record("\(id) runs, but the provisioner does not list it")
        default: break
        }
        return true
    }

    private mutating func call(_ action: ScalerAction) async throws -> ScalerAction.Answer {
        var answer = ScalerAction.Answer.accepted()
        do {
            if action.id.kind == .launch {
                try await provisioner.launch(action.id.subject, version: action.version)
            } else {
                try await provisioner.terminate(InstanceID(action.id.subject))
            }
        } catch {
            errors.append("\(error)")
            answer = .refused("\(error)")
        }
        let serving = fixture.cluster.servers.filter { $0.state == .ready }.map(\.name)
        let ended = Set(serving).subtracting(try subject.running())
        try #require(ended.isEmpty, "\(action.id) ended servers with rooms")
        return answer
    }

    private mutating func restart() throws {
        restarts += 1
        provisioner = try subject.makeProvisioner()
        fixture.machine = ScalerMachine(
            fixture.machine.policy, settings: subject.settings, at: fixture.now)
        if keepsState, let saved { fixture.machine.restore(saved) }
    }
}
