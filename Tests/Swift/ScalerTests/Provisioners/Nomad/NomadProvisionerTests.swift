import Core
import JSON
import Policy
import TestSupport
import Testing
import YAML

@testable import Provisioners
@testable import Scaler

@Suite struct NomadProvisionerTests {
    private let rig: EngineRig<FakeNomad>
    private let nomad: any Provisioner

    init() async throws {
        rig = try await EngineRig()
        nomad = try rig.provisioner()
    }

    @Test(.tier(.check), arguments: EngineContract.allCases)
    func `it keeps the contract`(clause: EngineContract) async throws {
        try await clause.check(FakeNomad.self)
    }

    @Test func `a job carries the server's name, its cluster and the addresses to join`()
        async throws
    {
        _ = try await nomad.launch(LaunchRequest(InstanceID("auto-1"), join: ["a:1", "b:2"]))
        #expect(try await nomad.list().first?.launchedAt == Moment(milliseconds: 1_798_169_722_049))
        let meta: JSONValue = ["name": "auto-1", "cluster": "hokm", "join": "a:1,b:2"]
        #expect(rig.engine.jobs.map(\.meta) == [meta])
    }

    @Test func `a job that takes no options is dispatched without the inherited ones`() async throws
    {
        let refusal = "Dispatch request included unpermitted metadata keys: [options]"
        rig.inject { request, _ in
            guard request.method == "POST", request.json["Meta"]?["options"] != nil else {
                return nil
            }
            return .reject(MockResponse(500, text: refusal))
        }
        let options = [LaunchRequest.inheritedOption: "loops=1"]
        _ = try await nomad.launch(LaunchRequest(InstanceID("auto-1"), options: options))
        await #expect(throws: ProvisionerError.self) {
            try await nomad.launch(
                LaunchRequest(InstanceID("auto-2"), options: ["standby": "true"]))
        }
        #expect(rig.engine.running == ["auto-1"])
    }

    @Test func `the servers of another cluster are neither listed nor stopped`() async throws {
        try await nomad.launch("auto-1")
        try rig.change { $0.jobs[0].meta["cluster"] = "other" }
        #expect(try await nomad.listedNames() == [])
        try await nomad.terminate(InstanceID("auto-1"))
        #expect(rig.engine.running == ["auto-1"])
    }

    @Test func `a stopped job is listed until its server has drained`() async throws {
        try rig.change { $0.drainsSlowly = true }
        try await nomad.launch("auto-1")
        try await nomad.terminate(InstanceID("auto-1"))
        #expect(try await nomad.listedNames() == ["auto-1"])
        try rig.change { $0.crash("auto-1") }
        #expect(try await nomad.listedNames() == [])
    }

    @Test func `the token of an ended job does not block its name`() async throws {
        for _ in 1...3 {
            try rig.change { $0.crash("auto-1") }
            try await nomad.launch("auto-1")
            #expect(rig.engine.running == ["auto-1"])
        }
    }

    @Test func `of two jobs that Nomad made for one token the older remains`() async throws {
        try rig.change { $0.comparesTokens = false }
        rig.inject { _, mutation in mutation == 0 ? .replace(.lost) : nil }
        try await nomad.launch("auto-1")
        #expect(rig.engine.jobs.map(\.isRunning) == [true, false])
    }

    @Test func `a list without metadata is an error, not an empty list`() async throws {
        let stub: JSONValue = [
            "ID": "hokmd-server/dispatch-a", "Status": "running", "CreateIndex": 1,
        ]
        rig.inject { _, _ in .reject(MockResponse(200, json: [stub])) }
        let error = await #expect(throws: ProvisionerError.self) { try await nomad.list() }
        #expect(error?.description.contains("needs Nomad 1.6") == true)
    }

    @Test(arguments: [
        ("job: a/b", "a name of letters"), ("namespace: '*'", "a name of letters"),
        ("endpoint: nomad", "http://HOST"), ("token: x", "unknown key"),
        ("spread: 2", "true"),
    ])
    func `a wrong setting is refused`(setting: String, reason: String) {
        let error = #expect(throws: YAMLError.self) {
            try ProvisionerPlan(yaml: "{type: nomad, \(setting)}")
        }
        #expect(error?.reason.contains(reason) == true)
    }
}
