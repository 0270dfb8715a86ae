import Testing

@testable import Provisioners
@testable import Scaler

/// What the scaler needs from every provisioner. `EngineContract` adds the faults of an HTTP API.
enum ProvisionerContract: CaseIterable, Sendable {
    case startsAndRemovesTheChosenServer
    case repeatedCallsChangeNothing
    case listsAllOfManyServers
    case crashedServerIsReplaced
    case scalerRestartsAfterEachCall
    case scalerLosesItsStateAfterEachCall

    func check(_ subject: ContractSubject) async throws {
        switch self {
        case .startsAndRemovesTheChosenServer:
            var scaler = try ContractScaler(subject)
            try await scaler.scaleOutAndIn()
            #expect(scaler.drained == ["auto-1"] && subject.starts() == 2)
        case .repeatedCallsChangeNothing: try await repeatCalls(subject)
        case .listsAllOfManyServers: try await launchMany(subject)
        case .crashedServerIsReplaced:
            var scaler = try ContractScaler(subject)
            #expect(try await scaler.scale(to: 2) == ["auto-1", "auto-2"])
            try await subject.crash("auto-1")
            #expect(try await scaler.scale(to: 2) == ["auto-2", "auto-3"])
        case .scalerRestartsAfterEachCall, .scalerLosesItsStateAfterEachCall:
            var scaler = try ContractScaler(subject)
            var calls = 0
            // Two launches and a termination. The scaler may then repeat the last one.
            scaler.hasEnded = {
                calls += 1
                return calls <= 3
            }
            scaler.keepsState = self == .scalerRestartsAfterEachCall
            try await scaler.scaleOutAndIn()
            #expect(scaler.restarts == 3 && subject.starts() == 2)
        }
    }

    private func repeatCalls(_ subject: ContractSubject) async throws {
        let (first, second) = (try subject.makeProvisioner(), try subject.makeProvisioner())
        #expect(try await first.listedNames() == [])
        // One name is a prefix of the other.
        for name in ["auto-1", "auto-10"] {
            for provisioner in [first, first, second] { try await provisioner.launch(name) }
        }
        #expect(try await second.listedNames() == ["auto-1", "auto-10"])
        for provisioner in [second, second, first] {
            try await provisioner.terminate(InstanceID("auto-1"))
        }
        try await first.terminate(InstanceID("auto-99"))
        #expect(try subject.running() == ["auto-10"])
        #expect(subject.starts() == 2)
    }

    /// The launches run at the same time, and the list has several pages.
    private func launchMany(_ subject: ContractSubject) async throws {
        let provisioner = try subject.makeProvisioner()
        let names = (1...7).map { "auto-\($0)" }
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            for name in names { tasks.addTask { try await provisioner.launch(name) } }
            try await tasks.waitForAll()
        }
        #expect(try await subject.makeProvisioner().listedNames() == names)
        try await subject.makeProvisioner().terminate(InstanceID("auto-6"))
        #expect(try subject.running().sorted() == names.filter { $0 != "auto-6" })
    }
}
