import NIOCore
import NIOPosix
import Testing
import YAML

@testable import Provisioners
@testable import Scaler

/// Versions by name, for the provisioners that `EngineContract` does not cover.
@Suite(.timeLimit(.minutes(5))) struct NamedVersionTests {
    @Test func `each version of a process has its own program`() async throws {
        let folder = try ScriptFolder()
        let paths = try ["old", "new"].map {
            try folder.script("server-\($0)", "echo \($0) $HOKMD_STANDBY; exec cat")
        }
        var template = ProcessProvisioner.Template(
            program: paths[0], flags: [], scope: folder.path, logFolder: "\(folder.path)/logs",
            endWithScaler: true)
        let plan = try ProvisionerPlan(
            yaml: "{type: process, programs: '\(folder.path)/server-{version}'}")
        if case .process(let process) = plan { template.programs = process.programs }
        let provisioner = ProcessProvisioner(
            template, thread: blockingThreads, loop: NIOSingletons.posixEventLoopGroup.next())
        try await provisioner.launch("auto-1")
        try await provisioner.roll(out: "new", on: "auto-2")
        for (name, line) in [("auto-1", "old\n"), ("auto-2", "new true\n")] {
            while folder.text("logs/\(name).log") == "" { await Task.yield() }
            #expect(folder.text("logs/\(name).log") == line)
        }
        // A process has no name during its exec.
        var listed: [ListedInstance] = []
        while listed.count < 2 { listed = try await provisioner.list() }
        #expect(listed.map(\.version) == ["old", "new"] && provisioner.defaultVersion == "old")
        await #expect(
            throws: ProvisionerError.failed(
                "processes: version 3 has no program \(folder.path)/server-3")
        ) {
            try await provisioner.roll(out: "3", on: "auto-3")
        }
        try await provisioner.endAll(within: .seconds(60))
    }

    @Test func `a script gets the version and the options`() async throws {
        let folder = try ScriptFolder()
        let lines = """
            [ "$1" = list ] && echo auto-1 && exit
            echo $HOKMD_VERSION $HOKMD_STANDBY $HOKMD_INSTANCE_OPTIONS >"$0.out"
            """
        let script = ProvisionerPlan.Script(words: [try folder.script("script", lines)])
        try await CommandProvisioner(script, cluster: "hokm").roll(out: "next", on: "auto-1")
        #expect(folder.text("script.out") == "next true HOKMD_STANDBY=true\n")
    }

    @Test(arguments: [
        ("type: systemd", "1", "upgrade the package"), ("type: process", "1", "set its programs"),
        ("type: process, programs: '/a/{version}/b'", "..", "part of a path"),
        ("type: process, programs: '/a/{version}'", "b/c", "part of a path"),
        ("type: nomad", "1+2", "not an image's tag"),
        ("type: nomad", "a/b:1", "not an image's tag"),
    ])
    func `a version that can't be launched gets a reason`(
        keys: String, version: String, reason: String
    ) throws {
        #expect(
            try ProvisionerPlan(yaml: "{\(keys)}").refusal(ofVersion: version)?.contains(reason)
                == true)
    }

    @Test(arguments: ["/opt/hokmd", "opt/{version}", "/{tag}/hokmd", "/{version}/{version}", ""])
    func `the path of the programs must have one place for the version`(path: String) {
        #expect(throws: YAMLError.self) {
            try ProvisionerPlan(yaml: "{type: process, programs: '\(path)'}")
        }
    }
}
