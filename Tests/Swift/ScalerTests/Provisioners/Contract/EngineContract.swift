import Synchronization
import Testing

@testable import Provisioners
@testable import Scaler

/// What the scaler needs from a provisioner whose engine has faults: no server is launched twice or
/// forgotten, and only the chosen one is removed. See `FakeEngine`.
enum EngineContract: CaseIterable, Sendable {
    case common(ProvisionerContract)
    case responseIsLost
    case requestIsLost
    case proxyFailsAfterTheAction
    case scalerRestartsInsideACall
    case launchIsOvertakenByItsRepetition
    case engineHangs
    case engineRefuses
    case engineThrottles
    case listIsNeverPartial
    case credentialsExpire
    case versionsRunSideBySide

    static let allCases: [EngineContract] =
        ProvisionerContract.allCases.map(common) + [
            .responseIsLost, .requestIsLost, .proxyFailsAfterTheAction, .scalerRestartsInsideACall,
            .launchIsOvertakenByItsRepetition, .engineHangs, .engineRefuses, .engineThrottles,
            .listIsNeverPartial, .credentialsExpire, .versionsRunSideBySide,
        ]

    func check<Engine: FakeEngine>(_: Engine.Type) async throws {
        let rig = try await EngineRig<Engine>()
        defer { withExtendedLifetime(rig) {} }
        switch self {
        case .common(let clause): try await clause.check(rig.subject)
        case .responseIsLost: try await rig.failEachMutation(with: .replace(.lost))
        case .requestIsLost: try await rig.failEachMutation(with: .reject(.lost))
        case .proxyFailsAfterTheAction:
            try await rig.failEachMutation(with: .replace(MockResponse(504)))
        case .scalerRestartsInsideACall: try await rig.restartAtEachMutation()
        case .launchIsOvertakenByItsRepetition: try await rig.overtakeLaunch()
        case .engineHangs: try await rig.hang()
        case .engineRefuses: try await rig.refuse()
        case .engineThrottles: try await rig.throttle()
        case .listIsNeverPartial: try await rig.breakEachPage()
        case .versionsRunSideBySide: try await rig.launchTwoVersions()
        case .credentialsExpire:
            try await rig.launchListAndTerminate { try rig.change { $0.expireCredentials() } }
        }
    }
}

extension EngineRig {
    /// The numbers of the mutations that scaling out and in takes without a fault.
    private func usualMutations() async throws -> Range<Int> {
        var scaler = try ContractScaler(subject)
        try await scaler.scaleOutAndIn()
        try #require(mutations >= 3)
        return 0..<mutations
    }

    fileprivate func failEachMutation(with fault: Fault) async throws {
        for number in try await usualMutations() {
            let rig = try await EngineRig()
            rig.inject { _, mutation in mutation == number ? fault : nil }
            var scaler = try ContractScaler(rig.subject)
            try await scaler.scaleOutAndIn()
            #expect(rig.engine.starts == 2, "fault at mutation \(number)")
        }
    }

    /// The engine carries out one mutation, and nothing else of the same call.
    fileprivate func restartAtEachMutation() async throws {
        let refusal = engine.refused("the scaler has ended")
        for number in try await usualMutations() {
            let rig = try await EngineRig()
            let hasEnded = Atomic(false)
            rig.inject { _, mutation in
                if hasEnded.load(ordering: .sequentiallyConsistent) { return .reject(refusal) }
                guard mutation == number else { return nil }
                hasEnded.store(true, ordering: .sequentiallyConsistent)
                return .replace(.lost)
            }
            var scaler = try ContractScaler(rig.subject)
            scaler.hasEnded = { hasEnded.exchange(false, ordering: .sequentiallyConsistent) }
            try await scaler.scaleOutAndIn()
            #expect(scaler.restarts == 1 && rig.engine.starts == 2, "restart at mutation \(number)")
        }
    }

    /// The engine is so slow that another scaler repeats the whole launch meanwhile.
    fileprivate func overtakeLaunch() async throws {
        try await provisioner().launch("auto-1")
        for number in 0..<mutations {
            let rig = try await EngineRig()
            let other = try rig.provisioner()
            let overtook = Mutex(false)
            let repetition: @Sendable () async -> Void = {
                if (try? await other.launch("auto-1")) != nil { overtook.withLock { $0 = true } }
            }
            rig.inject { _, mutation in mutation == number ? .delay(repetition) : nil }
            try await rig.provisioner().launch("auto-1")
            let wasOvertaken = overtook.withLock { $0 }
            #expect(wasOvertaken && rig.engine.running == ["auto-1"] && rig.engine.starts == 1)
        }
    }

    /// Expects each of the three calls to fail while `auto-1` runs.
    private func failures(timeout: String = "5m", _ injector: @escaping Injector) async throws
        -> [String]
    {
        try await provisioner().launch("auto-1")
        inject(injector)
        let failing = try provisioner(timeout: timeout)
        let calls: [@Sendable () async throws -> Void] = [
            { try await failing.launch("auto-2") }, { _ = try await failing.list() },
            { try await failing.terminate(InstanceID("auto-1")) },
        ]
        var errors: [String] = []
        for task in calls.map({ call in Task { try await call() } }) {
            if case .failure(let error) = await task.result { errors.append("\(error)") }
        }
        #expect(errors.count == calls.count && engine.running == ["auto-1"])
        return errors
    }

    fileprivate func hang() async throws {
        for error in try await failures(timeout: "1s", { _, _ in .hang }) {
            #expect(error.contains("took longer than"))
        }
    }

    /// The refusal quotes the request's headers, as some engines and proxies do.
    fileprivate func refuse() async throws {
        let engine = engine
        let quote: @Sendable (MockRequest) -> Fault = { request in
            let headers = request.headers.map(\.1).filter { value in
                engine.secrets.contains { value.contains($0) }
            }
            return .reject(engine.refused("not allowed\nfor \(headers.joined(separator: " "))"))
        }
        var errors = try await failures { request, _ in quote(request) }
        inject { request, mutation in mutation == nil ? nil : quote(request) }
        let provisioner = try provisioner()
        let error = await #expect(throws: ProvisionerError.self) {
            try await provisioner.launch("auto-2")
        }
        #expect(error?.description.contains("not allowed") == true)
        errors.append(error?.description ?? "")
        for error in errors {
            #expect(
                !error.contains("\n") && !engine.secrets.contains { error.contains($0) }, "\(error)"
            )
        }
        inject(nil)
        try await provisioner.launch("auto-2")
        #expect(try await provisioner.listedNames() == ["auto-1", "auto-2"])
    }

    /// Each request passes at its third attempt. If none passes, the calls give up.
    fileprivate func throttle() async throws {
        let response = engine.throttled
        let counts = Mutex<[[UInt8]: Int]>([:])
        inject { request, _ in
            counts.withLock { counts in
                let key = Array((request.method + request.target).utf8) + request.body
                counts[key, default: 0] += 1
                return counts[key, default: 0].isMultiple(of: 3) ? nil : .reject(response)
            }
        }
        try await launchListAndTerminate {}
        _ = try await EngineRig().failures { _, _ in .reject(response) }
    }

    fileprivate func launchListAndTerminate(between: () throws -> Void) async throws {
        let provisioner = try provisioner()
        try await provisioner.launch("auto-1")
        try between()
        try await provisioner.launch("auto-2")
        try between()
        #expect(try await provisioner.listedNames() == ["auto-1", "auto-2"])
        try between()
        try await provisioner.terminate(InstanceID("auto-1"))
        #expect(engine.running == ["auto-2"] && engine.starts == 2)
    }

    /// The scaler would take the servers that a partial list lacks for ended.
    fileprivate func breakEachPage() async throws {
        let provisioner = try provisioner()
        let names = (1...5).map { "auto-\($0)" }
        for name in names { try await provisioner.launch(name) }
        for response in [engine.refused("no"), MockResponse(200, text: "<html>")] {
            var listed: [String]?
            for answered in 0..<50 where listed == nil {
                let count = Atomic(0)
                inject { _, _ in
                    count.add(1, ordering: .relaxed).oldValue < answered ? nil : .reject(response)
                }
                listed = try? await provisioner.listedNames()
            }
            #expect(listed == names)
        }
    }

    fileprivate func launchTwoVersions() async throws {
        let first = try provisioner()
        try await first.launch("auto-1")
        try await first.roll(out: "next", on: "auto-2")
        try await first.roll(out: "0.2.0", on: "auto-3")
        try await first.launch("auto-4")
        let tags = ["0.2.0", "next", "0.2.0", "0.2.0"]
        #expect(engine.running.map(engine.image) == tags.map { "hokmd:\($0)" })
        let standbys = engine.running.filter {
            engine.variables(of: $0).contains("HOKMD_STANDBY=true")
        }
        #expect(standbys == ["auto-2", "auto-3"])

        let restarted = try provisioner()
        #expect(try await restarted.list().sorted { $0.id < $1.id }.map(\.version) == tags)
        #expect(restarted.defaultVersion == "0.2.0")
        for name in ["auto-1", "auto-3", "auto-4"] {
            try await restarted.terminate(InstanceID(name))
        }
        #expect(engine.running.map(engine.image) == ["hokmd:next"])
    }
}
