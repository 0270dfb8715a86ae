import Gossip
import JSON
import Synchronization
import TestSupport
import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct KubernetesProvisionerTests {
    private typealias Rig = EngineRig<FakeKubernetes>

    private func threeServers() async throws -> (Rig, any Provisioner) {
        let rig = try await Rig()
        let provisioner = try rig.provisioner()
        for number in 1...3 { try await provisioner.launch("auto-\(number)") }
        return (rig, provisioner)
    }

    private func listUntilSparesAreDue(_ provisioner: any Provisioner, lacksServers: Bool = false)
        async throws
    {
        for _ in 0..<KubernetesProvisioner.listsWithSparesMax {
            _ = try await provisioner.list()
            await provisioner.removeSpares(lacksServers: lacksServers)
        }
    }

    @Test(.tier(.check), arguments: EngineContract.allCases)
    func `it keeps the contract`(clause: EngineContract) async throws {
        try await clause.check(FakeKubernetes.self)
    }

    @Test func `scale-in lowers the replicas and creates no pod`() async throws {
        let (rig, provisioner) = try await threeServers()
        try await provisioner.terminate(InstanceID("auto-2"))
        #expect(rig.engine.running == ["auto-1", "auto-3"])
        #expect(rig.engine.replicas == 2 && rig.engine.podsCreated == 3)
    }

    @Test(arguments: [FakeKubernetes.Pod.Stage.pending, .waiting, .drained])
    func `scale-in keeps a server that Kubernetes would remove first`(
        stage: FakeKubernetes.Pod.Stage
    ) async throws {
        let (rig, provisioner) = try await threeServers()
        try rig.change { ($0.pods[2].stage, $0.newPodsStayPending) = (stage, true) }
        try await provisioner.terminate(InstanceID("auto-1"))
        #expect(rig.engine.running == ["auto-2", "auto-3"] && rig.engine.replicas == 2)
    }

    @Test func `the replacement of a deleted pod serves the next launch`() async throws {
        let (rig, provisioner) = try await threeServers()
        try rig.change { $0.pods[0].isTerminating = true }
        try await provisioner.terminate(InstanceID("auto-1"))
        try await provisioner.launch("auto-4")
        #expect(rig.engine.replicas == 3 && rig.engine.podsCreated == 4)
        // The deleted pod may still have rooms.
        #expect(try await provisioner.listedNames() == ["auto-1", "auto-2", "auto-3", "auto-4"])
        #expect(try await provisioner.list().allSatisfy { $0.launchedAt != nil })
    }

    @Test func `a failed launch keeps its replica`() async throws {
        let (rig, provisioner) = try await threeServers()
        try rig.change { $0.newPodsStayPending = true }
        try await provisioner.launch("auto-4")
        try await provisioner.terminate(InstanceID("auto-4"))
        try await listUntilSparesAreDue(provisioner)
        #expect(rig.engine.running.count == 3 && rig.engine.replicas == 4)
    }

    @Test func `the replicas stay at their minimum`() async throws {
        let (rig, _) = try await threeServers()
        try rig.change { $0.replicasMin = 2 }
        let provisioner = try rig.provisioner()
        for name in ["auto-1", "auto-2"] { try await provisioner.terminate(InstanceID(name)) }
        try await listUntilSparesAreDue(provisioner)
        #expect(rig.engine.running == ["auto-3"] && rig.engine.replicas == 2)
    }

    @Test func `a new scaler removes spare pods, but not at once or in a dry run`() async throws {
        let (rig, dryRun) = try await threeServers()
        try rig.change { $0.replicas = 5 }
        for _ in 0...KubernetesProvisioner.listsWithSparesMax { _ = try await dryRun.list() }
        let provisioner = try rig.provisioner()
        _ = try await provisioner.list()
        await provisioner.removeSpares(lacksServers: false)
        #expect(rig.engine.replicas == 5)
        try await listUntilSparesAreDue(provisioner)
        #expect(rig.engine.running.count == 3 && rig.engine.replicas == 3)
    }

    @Test(arguments: [1, 3])
    func `a rollout with spare pods replaces all servers, one at a time`(spares: Int) async throws {
        let (rig, provisioner) = try await threeServers()
        try rig.change { $0.replicas += spares }
        _ = try await provisioner.list()
        try rig.change { $0.revision += 1 }
        for number in 4..<(7 + spares) {
            if rig.engine.running.count < 3 {
                try await provisioner.launch("auto-\(number)")
            } else {
                try await listUntilSparesAreDue(provisioner)
            }
            #expect(rig.engine.running.count >= 2)
        }
        #expect(rig.engine.pods.map(\.revision) == [2, 2, 2] && rig.engine.running.count == 3)
    }

    @Test func `a rollout keeps its waiting pod while a server is missing or leaves`() async throws
    {
        let (rig, provisioner) = try await threeServers()
        try rig.change { ($0.pods[0].isTerminating, $0.revision) = (true, 2) }
        try await listUntilSparesAreDue(provisioner)
        try rig.change { $0.pods[0].stage = .evicted }
        try await listUntilSparesAreDue(provisioner, lacksServers: true)
        try rig.change { $0.pods[1].stage = .drained }
        try await listUntilSparesAreDue(provisioner)
        #expect(rig.engine.replicas == 3 && rig.engine.running == ["auto-2", "auto-3"])
    }

    @Test func `servers are lacking until a launch succeeds, whatever the target`() throws {
        var fixture = ScalerFixture(try testPolicy())
        func lacksServers(after seconds: Int) -> Bool {
            fixture.run(seconds)
            return fixture.machine.goal.lacksServers(in: fixture.machine.roster)
        }
        #expect(!lacksServers(after: 10))
        (fixture.becomesReady, fixture.players) = (false, 120)
        fixture.run(10)
        for _ in 0..<60 { #expect(lacksServers(after: 1)) }
        fixture.becomesReady = true
        #expect(!lacksServers(after: 60))
    }

    @Test func `it changes nothing beside a HorizontalPodAutoscaler`() async throws {
        let (rig, provisioner) = try await threeServers()
        try rig.change { $0.autoscaled.append("hokm-server") }
        rig.inject(nil)
        let refusal = ProvisionerError.failed(
            "kubernetes: the HorizontalPodAutoscaler by-cpu also scales hokm-server; "
                + "delete it, or run the scaler with dry-run")
        await #expect(throws: refusal) { try await provisioner.launch("auto-4") }
        await #expect(throws: refusal) { try await provisioner.terminate(InstanceID("auto-1")) }
        #expect(try await provisioner.list().count == 3)
        #expect(rig.mutations == 0)
    }

    @Test func `a quota is reported, and repeated launches do not add replicas`() async throws {
        let (rig, provisioner) = try await threeServers()
        let message = #"pods "hokm-server-4" is forbidden: exceeded quota: small, limited: pods=3"#
        try rig.change { $0.replicaFailure = message }
        for name in ["auto-4", "auto-5"] {
            await #expect(throws: ProvisionerError.exhausted("kubernetes: \(message)")) {
                try await provisioner.launch(name)
            }
        }
        #expect(rig.engine.replicas == 4)
    }

    @Test func `a list begins again when its continue token has expired`() async throws {
        let (rig, provisioner) = try await threeServers()
        let pages = Atomic(0)
        rig.inject { request, _ in
            request.query["continue"] != nil && pages.add(1, ordering: .relaxed).oldValue == 0
                ? .reject(FakeKubernetes.status(410, "Expired", "the token is too old")) : nil
        }
        #expect(try await provisioner.listedNames() == ["auto-1", "auto-2", "auto-3"])
        withExtendedLifetime(rig) {}
    }

    @Test(arguments: [
        ("namespace: hokm", "needs its deployment"), ("deployment: a/../b", "lower-case letters"),
        ("deployment: a, namespace: Hokm", "lower-case letters"),
        ("deployment: a, minReplicas: -1", "1000"), ("deployment: a, replicas: 2", "unknown key"),
    ])
    func `a mistake in the settings is named`(keys: String, reason: String) throws {
        let error = try #require(throws: (any Error).self) {
            try ProvisionerPlan(yaml: "{type: kubernetes, \(keys)}")
        }
        #expect("\(error)".contains(reason))
    }

    @Test func `only the pod's environment names the default API server`() {
        let pod = ["KUBERNETES_SERVICE_HOST": "fd00::1", "KUBERNETES_SERVICE_PORT": "6443"]
        #expect(KubernetesProvisioner.endpoint { pod[$0] }?.description == "https://[fd00::1]:6443")
        #expect(KubernetesProvisioner.endpoint { _ in nil } == nil)
    }

    /// packaging/helm/files/start-server gives such names.
    @Test func `a self-named server votes like a launched one, but is not the scaler's`() {
        let name = "auto-10000000000000000000"
        #expect(LaunchedNode.isName(name))
        #expect(InstanceID(name).serial(prefix: LaunchedNode.serverPrefix) == nil)
    }

    /// Without a change of the image, the container that waits for the annotation would never restart.
    @Test func `a pod waits for a new container only if its image changes`() async throws {
        let rig = try await Rig()
        try await rig.provisioner().roll(out: "0.2.0", on: "auto-1")
        try await rig.provisioner().roll(out: "next", on: "auto-2")
        #expect(
            rig.engine.pods.map { $0.annotations["hokmd/image"]?.string } == [nil, "hokmd:next"])
    }

    @Test func `the default version follows the Deployment's template`() async throws {
        let (rig, provisioner) = try await threeServers()
        for (image, version) in [("localhost:5000/hokmd:2", "2"), ("hokmd:3@sha256:00", nil)] {
            try rig.change { $0.templateImage = image }
            #expect(try await provisioner.list().allSatisfy { $0.version == "0.2.0" })
            #expect(provisioner.defaultVersion == version)
        }
    }
}
