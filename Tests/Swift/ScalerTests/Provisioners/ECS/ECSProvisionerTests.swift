import Core
import JSON
import NIOCore
import Policy
import TestSupport
import Testing
import YAML

@testable import Provisioners
@testable import Scaler

@Suite struct ECSProvisionerTests {
    private let rig: EngineRig<FakeECS>
    private let ecs: any Provisioner
    private var places: [String] { rig.engine.tasks.map(\.place) }

    init() async throws {
        rig = try await EngineRig()
        ecs = try rig.provisioner()
    }

    @Test(.tier(.check), arguments: EngineContract.allCases)
    func `it keeps the contract`(clause: EngineContract) async throws {
        try await clause.check(FakeECS.self)
    }

    @Test func `a task gets its zone and the addresses to join`() async throws {
        try await ecs.launch("auto-1")
        #expect(try await ecs.list().first?.launchedAt == Moment(seconds: 1_798_169_722))
        let task = try #require(rig.engine.tasks.first)
        #expect(task.variable("HOKMD_ZONE") == "subnet-a")
        #expect(task.variable("HOKMD_JOIN") == "127.0.0.1:7,nodes:7946")
    }

    @Test func `concurrent launches spread over zones and keep the share of Spot`() async throws {
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            for number in 1...6 { tasks.addTask { try await ecs.launch("auto-\(number)") } }
            try await tasks.waitForAll()
        }
        #expect(places.count { $0.hasPrefix("subnet-a") } == 3)
        #expect(places.count { $0.hasSuffix("spot") } == 3)
        #expect(rig.engine.tasks.allSatisfy { ($0.variable("HOKMD_SPOT") == "true") == $0.isSpot })
    }

    @Test(arguments: [false, true])
    func `without capacity it tries on demand, then another zone`(usesTokens: Bool) async throws {
        try rig.change { $0.failuresUseTokens = usesTokens }
        try await ecs.launch("auto-1")
        try rig.change { $0.full = ["subnet-a spot", "subnet-b spot", "subnet-a"] }
        for name in ["auto-2", "auto-3"] { try await ecs.launch(name) }
        #expect(places == ["subnet-a", "subnet-b", "subnet-b"])
        try rig.change { $0.full.insert("subnet-b") }
        await #expect(
            throws: ProvisionerError.exhausted("ecs: Capacity is unavailable at this time.")
        ) {
            try await ecs.launch("auto-4")
        }
    }

    @Test(arguments: [false, true])
    func `a new scaler finds an unlisted fallback task when Spot is back`(usesTokens: Bool)
        async throws
    {
        try await ecs.launch("auto-1")
        try rig.change {
            $0.failuresUseTokens = usesTokens
            $0.hidesNewTasks = true
            $0.full = ["subnet-b spot"]
        }
        try await ecs.launch("auto-2")
        try rig.change { $0.full = [] }
        let next = try rig.provisioner()
        _ = try await next.launch(LaunchRequest(InstanceID("auto-2"), join: ["other:1"]))
        for scaler in [ecs, next] {
            #expect(try await scaler.listedNames() == ["auto-1", "auto-2"])
        }
        #expect(places == ["subnet-a", "subnet-b"])
    }

    @Test func `a launch is not repeated after its token has expired`() async throws {
        try await ecs.launch("auto-1")
        try rig.change { $0.tokens = [:] }
        try await rig.provisioner().launch("auto-1")
        #expect(rig.engine.starts == 1)
    }

    @Test func `the token of an ended task does not block its name`() async throws {
        for address in ["a:1", "a:1", "b:1"] {
            try rig.change { $0.crash("auto-1") }
            let request = LaunchRequest(InstanceID("auto-1"), join: [address])
            _ = try await rig.provisioner().launch(request)
            #expect(rig.engine.running == ["auto-1"])
        }
    }

    @Test func `a task is listed while it drains, and a stale answer does not revive it`()
        async throws
    {
        try await ecs.launch("auto-1")
        for (status, names) in [("STOPPING", ["auto-1"]), ("STOPPED", []), ("RUNNING", [])] {
            try rig.change { $0.tasks[0].status = status }
            #expect(try await ecs.listedNames() == names)
        }
    }

    @Test func `a task that ECS never reports again is dropped after five minutes`() {
        var known = ECSKnownTasks()
        let task = ECSTask(
            arn: "a", instance: InstanceID("auto-1"),
            placement: ECSPlacement(subnet: "subnet-a", isSpot: false))
        known.record([task], at: .distantPast)
        known.record([], at: .distantPast + .seconds(299))
        #expect(known.running == [task])
        known.record([], at: .distantPast + .seconds(300))
        #expect(known.running.isEmpty)
    }

    @Test func `more than a hundred tasks are listed, and none of another cluster`() async throws {
        try rig.change { engine in
            engine.tasks = (0...101).map {
                FakeECS.Run(arn: "\($0)", request: ["startedBy": $0 > 0 ? "hokmd/hokm" : "hokmd/b"])
            }
        }
        #expect(try await ecs.list().count == 101)
    }

    @Test func `a request that is throttled with status 400 is repeated`() async throws {
        let response = FakeECS.error("com.amazon.coral#ThrottlingException", "Rate exceeded")
        rig.inject { _, mutation in mutation == 0 || mutation == 1 ? .reject(response) : nil }
        try await ecs.launch("auto-1")
        #expect(rig.mutations == 3 && rig.engine.starts == 1)
    }

    private static let keys = "type: ecs, cluster: c, taskDefinition: t, securityGroups: sg-a"

    @Test func `the region determines the endpoint`() throws {
        let plan = try ProvisionerPlan(yaml: "{\(Self.keys), subnets: subnet-a}")
        func host(_ environment: [String: String]) -> String? {
            guard case .ecs(let settings) = plan else { return nil }
            return try? ECSClient(settings, in: .testing(environment)).http.endpoint.host
        }
        #expect(host(["AWS_REGION": "eu-west-1"]) == "ecs.eu-west-1.amazonaws.com")
        #expect(host(["AWS_DEFAULT_REGION": "cn-north-1"]) == "ecs.cn-north-1.amazonaws.com.cn")
        #expect(host([:]) == nil && host(["AWS_REGION": "a.example/1"]) == nil)
    }

    @Test(arguments: [
        ("container: c", "needs its subnets"), ("subnets: []", "1 to 16 ids"),
        ("subnets: vpc-a", "begin with subnet-"), ("subnets: subnet-a, spotPercent: 101", "100"),
        ("subnets: subnet-a, region: Frankfurt", "a region such as"),
        ("subnets: subnet-a, join: nodes", "HOST:PORT"),
    ])
    func `a wrong setting is refused`(settings: String, reason: String) {
        let error = #expect(throws: YAMLError.self) {
            try ProvisionerPlan(yaml: "{\(Self.keys), \(settings)}")
        }
        #expect(error?.reason.contains(reason) == true)
    }

    @Test func `a version gets one copy of each revision of the task definition`() async throws {
        try await ecs.roll(out: "next", on: "auto-1")
        try await rig.provisioner().roll(out: "next", on: "auto-2")
        var copy = try #require(rig.engine.definitions.registered.last)
        #expect(rig.engine.definitions.registered.count == 2)
        // The policy in packaging/ecs/hokmd.yaml allows only such names.
        #expect(copy["family"]?.string?.hasPrefix("server-v-") == true)
        #expect(copy.members?.map(\.key) == ["family", "cpu", "containerDefinitions", "tags"])
        #expect(copy["tags"]?.description == #"[{"key":"team"}]"#)
        #expect(copy["containerDefinitions"]?[0]?["image"]?.string == "logs:1")

        copy = rig.engine.definitions.registered[0]
        copy["cpu"] = "512"
        try rig.change { $0.definitions.registered.append(copy) }
        try await ecs.roll(out: "next", on: "auto-3")
        #expect(
            rig.engine.definitions.registered.map { $0["cpu"]?.string } == [
                "256", "256", "512", "512",
            ])
    }

    @Test func `a digest is a version that a rollout can follow and return to`() async throws {
        let (old, new) = (String(repeating: "a", count: 64), String(repeating: "b", count: 64))
        let images = ["host:1/hokmd@sha256:\(old)", "host:1/hokmd:2@sha256:\(new)"]
        for (index, image) in images.enumerated() {
            var revision = rig.engine.definitions.registered[0]
            revision["containerDefinitions"] = [[:], ["name": "hokmd", "image": .string(image)]]
            try rig.change { $0.definitions.registered.append(revision) }
            _ = try await ecs.list()
            let version = try #require(ecs.defaultVersion)
            #expect(RolloutPolicy.isVersion(version))
            try await ecs.roll(out: version, on: "auto-\(index + 1)")
        }
        #expect(rig.engine.definitions.registered.count == 3)
        try await ecs.roll(out: "sha256-\(old)", on: "auto-3")
        #expect(try await ecs.list().map(\.version) == [old, new, old].map { "sha256-\($0)" })
        #expect(rig.engine.running.map(rig.engine.image) == images + [images[0]])
    }

    @Test func `a role without access to task definitions fails only in a rollout`() async throws {
        let refusal = rig.engine.refused("not authorized")
        rig.inject { request, _ in
            request.header("X-Amz-Target")?.hasSuffix("TaskDefinition") == true
                ? .reject(refusal) : nil
        }
        try await ecs.launch("auto-1")
        let error = await #expect(throws: ProvisionerError.self) {
            try await ecs.roll(out: "next", on: "auto-2")
        }
        #expect(error?.description.contains("DescribeTaskDefinition") == true)
        #expect(try await ecs.listedNames() == ["auto-1"])
    }
}
