import JSON
import TestSupport
import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct NomadPlacementTests {
    private let rig: EngineRig<FakeNomadClients>
    private let nomad: any Provisioner
    private var clients: String { rig.engine.registered.compactMap(\.client).joined() }

    init() async throws {
        rig = try await EngineRig()
        nomad = try rig.provisioner()
    }

    @Test(.tier(.check), arguments: EngineContract.allCases)
    func `it keeps the contract`(clause: EngineContract) async throws {
        try await clause.check(FakeNomadClients.self)
    }

    @Test func `concurrent launches spread over the clients`() async throws {
        let launches = (1...6).map { number in Task { try await nomad.launch("auto-\(number)") } }
        for launch in launches { _ = try await launch.value }
        #expect(clients == "abcabc")
    }

    @Test func `an ended server frees its client and its name`() async throws {
        for name in ["auto-1", "auto-2", "auto-3"] { try await nomad.launch(name) }
        try rig.change { $0.crash("auto-2") }
        try await nomad.launch("auto-2")
        #expect(clients == "abcb")
    }

    @Test func `the scaler replaces and drains the server of a client that drains`() async throws {
        var scaler = try ContractScaler(rig.subject)
        #expect(try await scaler.scale(to: 2) == ["auto-1", "auto-2"])
        try rig.change { $0.draining = ["a"] }
        #expect(try await nomad.list().map(\.mustLeave) == [true, false])
        #expect(try await scaler.scale(to: 2, without: "auto-1") == ["auto-2", "auto-3"])
        #expect(scaler.drained == ["auto-1"] && clients == "abc")
    }

    @Test func `Nomad replaces no lost server, unless the job asks for it`() async throws {
        try await nomad.launch("auto-1")
        try rig.change { $0.parent["TaskGroups"] = [["Disconnect": ["Replace": true]]] }
        try await nomad.launch("auto-2")
        let groups = rig.engine.registered.map { $0.job["TaskGroups"]?[0] }
        #expect(groups.map { $0?["Disconnect"]?["Replace"]?.bool } == [false, true])
    }

    @Test func `the refusal of a task's identity names the remedy`() async throws {
        let refusal = MockResponse(500, text: "ACL token is invalid")
        rig.inject { _, mutation in mutation == nil ? nil : .reject(refusal) }
        let error = await #expect(throws: ProvisionerError.self) { try await nomad.launch("a") }
        #expect(error?.description.contains("needs an ACL token") == true)
    }

    @Test(arguments: [
        ("Stop", JSONValue.bool(true), "is stopped"),
        ("ParameterizedJob", .null, "not parameterized"),
        ("ParameterizedJob", .object([]), "add name to meta_optional"),
    ])
    func `a job that can't be dispatched is not copied`(
        key: String, value: JSONValue, reason: String
    ) async throws {
        try rig.change { $0.parent[key] = value }
        let error = await #expect(throws: ProvisionerError.self) {
            try await nomad.launch("auto-1")
        }
        #expect(error?.description.contains(reason) == true && rig.engine.starts == 0)
    }
}
