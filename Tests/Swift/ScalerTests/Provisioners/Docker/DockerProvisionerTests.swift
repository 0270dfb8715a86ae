import JSON
import TestSupport
import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct DockerProvisionerTests {
    private let rig: EngineRig<FakeDocker>

    init() async throws { rig = try await EngineRig() }

    private func provisioner(_ keys: String) throws -> any Provisioner {
        try rig.change { $0.keys = keys }
        return try rig.provisioner()
    }

    private func launchFailure(_ keys: String) async throws -> String? {
        let provisioner = try provisioner(keys)
        return await #expect(throws: ProvisionerError.self) {
            try await provisioner.launch("auto-1")
        }?.description
    }

    @Test(.tier(.check), arguments: EngineContract.allCases)
    func `it keeps the contract`(clause: EngineContract) async throws {
        try await clause.check(FakeDocker.self)
    }

    @Test func `a container has the policy's settings and no privileges`() async throws {
        try await provisioner(
            """
            image: 'hokmd:0.2.0', scope: eu, network: net, aliases: [server], cpus: 0.5, \
            memory: 1.5g, volumes: ['keys:/keys:ro', '/srv/tmp:/tmp/'], labels: {team: a}, \
            environment: {HOKMD_CAPACITY: 50}, flags: [--bots, strong], stopTime: 90s
            """
        ).launch("auto-7")
        let expected = """
            {"Image": "hokmd:0.2.0", "Cmd": ["--mode", "server", "--bots", "strong"],
             "Env": ["HOKMD_CAPACITY=50", "HOKMD_CLUSTER=hokm", "HOKMD_JOIN=127.0.0.1:7",
                     "HOKMD_MODE=server", "HOKMD_NAME=auto-7"],
             "Labels": {"hokmd.cluster": "hokm", "hokmd.instance": "auto-7", "hokmd.scope": "eu",
                        "hokmd.version": "0.2.0", "team": "a"},
             "User": "10001:10001", "StopSignal": "SIGTERM", "StopTimeout": 90,
             "HostConfig": {
               "ReadonlyRootfs": true, "CapDrop": ["ALL"], "SecurityOpt": ["no-new-privileges"],
               "PidsLimit": 1024, "RestartPolicy": {"Name": "no"},
               "Binds": ["keys:/keys:ro", "/srv/tmp:/tmp/"],
               "Tmpfs": {"/var/lib/hokmd": "uid=10001,gid=10001,mode=0700"},
               "LogConfig": {"Config": {"max-size": "20m", "max-file": "5"}},
               "NetworkMode": "net", "NanoCpus": 500000000, "Memory": 1610612736},
             "NetworkingConfig": {"EndpointsConfig": {"net": {"Aliases": ["server"]}}}}
            """
        let container = try #require(rig.engine.containers.first)
        #expect(container.name == "eu-auto-7")
        #expect(try container.config == JSONValue.parse(Array(expected.utf8)))
    }

    @Test(arguments: [("0.1.0", "0.1.0"), ("0.0.9", "0.2.0"), ("1/evil:0.1.0", "0.2.0")])
    func `a rollback uses the former version's tag if there is one`(
        wanted: String, launched: String
    ) async throws {
        try await rig.provisioner().launch("auto-1", version: wanted)
        #expect(rig.engine.containers.map { $0.config["Image"]?.string } == ["hokmd:\(launched)"])
        #expect(try await rig.provisioner().list().map(\.version) == [launched])
    }

    @Test func `an image that is not available is an error that names it`() async throws {
        #expect(
            try await launchFailure("image: 'hokmd:0.2.0', pull: never")
                == "docker: POST /containers/create answered 404: No such image: hokmd:0.2.0")
        #expect(
            try await launchFailure("image: other")
                == "docker: pull of other:latest answered 404: manifest for other:latest not found")
        let progress = "{\"status\":\"Pulling\"}\r\n{\"error\":\"first-password is wrong\"}\r\n"
        rig.inject { request, _ in
            request.path.hasSuffix("/images/create")
                ? .reject(MockResponse(200, text: progress)) : nil
        }
        #expect(
            try await launchFailure("image: other")
                == "docker: pull of other:latest failed: [secret] is wrong")
    }

    @Test func `ended and abandoned containers are removed, except the latest failures`()
        async throws
    {
        let provisioner = try provisioner("image: 'hokmd:0.2.0', keepFailed: 1")
        for number in 1...6 { try await provisioner.launch("auto-\(number)") }
        try rig.change { docker in
            for (index, state) in ["exited", "created", "created", "paused"].enumerated() {
                docker.containers[index].state = state
            }
            docker.containers[1].created -= 3600
            docker.crash("auto-5")
            docker.crash("auto-6")
        }
        try await provisioner.terminate(InstanceID("auto-6"))
        // On a busy machine one list may not have the time for all removals.
        for _ in 0..<100 where rig.engine.containers.count > 3 {
            #expect(try await provisioner.listedNames() == ["auto-4"])
        }
        #expect(rig.engine.containers.map(\.instance) == ["auto-3", "auto-4", "auto-6"])
        try await provisioner.terminate(InstanceID("auto-3"))
        #expect(rig.engine.containers.map(\.instance) == ["auto-4", "auto-6"])
    }

    @Test(arguments: [("journald", true), ("json-file", false)])
    func `logs have no limits if the driver or the policy refuses them`(
        driver: String, rotates: Bool
    ) async throws {
        try rig.change { $0.logDriver = driver }
        try await provisioner("image: 'hokmd:0.2.0', rotateLogs: \(rotates)").launch("auto-1")
        let config = try #require(rig.engine.containers.first?.config["HostConfig"]?.members)
        #expect(rig.engine.running == ["auto-1"])
        #expect(!config.map(\.key).contains("LogConfig"))
    }

    @Test func `an engine on another processor pulls the image for amd64`() async throws {
        try rig.change { $0.platform = "linux/arm64" }
        try await rig.provisioner().launch("auto-1")
        #expect(rig.engine.running == ["auto-1"])
    }

    @Test func `on podman a repeated launch finds its container at the first refusal`() async throws
    {
        try rig.change { $0.isPodman = true }
        for _ in 1...2 { try await rig.provisioner().launch("auto-1") }
        #expect(rig.engine.starts == 1 && rig.engine.conflicts == 1)
    }

    @Test(arguments: [false, true])
    func `a container that runs again at its removal is no error`(isPodman: Bool) async throws {
        try rig.change { $0.isPodman = isPodman }
        try await rig.provisioner().launch("auto-1")
        rig.inject { request, _ in
            request.path.hasSuffix("/stop") ? .reject(MockResponse(304)) : nil
        }
        try await rig.provisioner().terminate(InstanceID("auto-1"))
        #expect(rig.engine.conflicts == 1)
    }

    @Test(arguments: [false, true])
    func `an ended container gives its name to a new one`(isPodman: Bool) async throws {
        try rig.change { $0.isPodman = isPodman }
        try await rig.provisioner().launch("auto-1", version: "0.1.0")
        try rig.change { $0.crash("auto-1") }
        try await rig.provisioner().launch("auto-1")
        #expect(try await rig.provisioner().list().map(\.version) == ["0.2.0"])
    }

    @Test func `containers of other scopes and of other programs are left alone`() async throws {
        try await provisioner("image: 'hokmd:0.2.0', scope: other").launch("auto-1")
        try rig.change { $0.containers.append(.init(id: "x", name: "hokm-auto-1", config: [:])) }
        #expect(try await launchFailure("image: 'hokmd:0.2.0'")?.contains("already in use") == true)
        #expect(try await rig.provisioner().listedNames() == [])
        try await rig.provisioner().terminate(InstanceID("auto-1"))
        #expect(rig.engine.containers.map(\.state) == ["running", "created"])
    }

    @Test func `the version of the API follows an upgrade of the engine`() async throws {
        let provisioner = try rig.provisioner()
        try await provisioner.launch("auto-1")
        try rig.change { $0.apiVersions = 44...52 }
        await #expect(throws: ProvisionerError.self) { try await provisioner.list() }
        #expect(try await provisioner.listedNames() == ["auto-1"])
    }

    @Test func `a rollout never gets another image than the one it names`() async throws {
        let error = await #expect(throws: ProvisionerError.self) {
            try await rig.provisioner().roll(out: "9.9.9", on: "auto-1")
        }
        #expect(error?.description.contains("hokmd:9.9.9 not found") == true)
        #expect(rig.engine.containers.isEmpty)
    }
}
