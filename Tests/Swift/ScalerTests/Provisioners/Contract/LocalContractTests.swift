import Glibc
import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import Provisioners
@testable import Scaler

/// The contract tests of the provisioners that use no engine.
@Suite struct LocalContractTests {
    /// Shell functions for scripts that keep each server as a file.
    private static let functions = """
        cd "${0%/*}"
        start() { test -e "vm-$1" || { : > "vm-$1"; echo "$1" >> starts; }; }
        each() { for f in vm-*; do if test -e "$f"; then printf "$1" "${f#vm-}"; fi; done; }
        """

    private static let command = """
        case "$1" in
        launch) start "$2";;
        list) each '%s\\n';;
        terminate) rm -f "vm-$2";;
        esac
        """

    private static let systemctl = """
        name=${3#*@}; name=${name%.service}
        case "$1" in
        start) start "$name";;
        stop) rm -f "vm-$name";;
        list-units)
            printf '[{"unit":"hokmd-server@auto-50.service","active":"failed"}'
            each ',{"unit":"hokmd-server@%s.service","active":"active"}'; echo ']';;
        esac
        """

    private func scripted(_ keys: String, _ lines: String) throws -> ContractSubject {
        let folder = try ScriptFolder()
        let script = try folder.script("script", "\(Self.functions)\n\(lines)")
        let plan = try ProvisionerPlan(yaml: "{timeout: 5m, \(keys): [/bin/sh, \(script)]}")
        let started = { (folder.text("starts") ?? "").split(separator: "\n").map(String.init) }
        return ContractSubject(
            settings: plan.scalerSettings,
            makeProvisioner: {
                plan.makeProvisioner(in: .testing()) { _ in
                    preconditionFailure("the plan has a script")
                }
            },
            running: { started().filter { access("\(folder.path)/vm-\($0)", F_OK) == 0 } },
            starts: { started().count }, crash: { unlink("\(folder.path)/vm-\($0)") })
    }

    @Test(arguments: ProvisionerContract.allCases)
    func `the command provisioner keeps the contract`(clause: ProvisionerContract) async throws {
        try await clause.check(scripted("type: command, command", Self.command))
    }

    @Test(arguments: ProvisionerContract.allCases)
    func `the systemd provisioner keeps the contract`(clause: ProvisionerContract) async throws {
        try await clause.check(scripted("type: systemd, systemctl", Self.systemctl))
    }

    @Test(arguments: [
        (#"test "$1" != launch || rm -f "vm-$2""#, ProvisionerContract.repeatedCallsChangeNothing),
        (#"test "$1" != terminate || set -- terminate auto-2"#, .startsAndRemovesTheChosenServer),
    ])
    func `the contract finds a second launch and the removal of another server`(
        bug: String, clause: ProvisionerContract
    ) async throws {
        let subject = try scripted("type: command, command", "\(bug)\n\(Self.command)")
        await withKnownIssue { try await clause.check(subject) }
    }

    @Test(.timeLimit(.minutes(5)), arguments: ProvisionerContract.allCases)
    func `the process provisioner keeps the contract`(clause: ProvisionerContract) async throws {
        let processes = try Processes()
        try await clause.check(
            ContractSubject(
                settings: ScalerSettings(), makeProvisioner: processes.makeProvisioner,
                running: { processes.all.filter { ProcessTable.isRunning($0.key) }.map(\.value) },
                starts: { processes.all.count },
                crash: { name in
                    let process = try #require(processes.all.first { $0.value == name }).key
                    kill(process.pid, SIGKILL)
                    while ProcessTable.isRunning(process) { await Task.yield() }
                }))
        for provisioner in processes.provisioners.withLock({ $0 }) {
            try await provisioner.endAll(within: .seconds(60))
        }
    }

    /// Records the processes that were launched. They end with this object at the latest.
    private final class Processes: Sendable {
        let folder: ScriptFolder
        let names = Mutex<[ProcessIdentity: String]>([:])
        let provisioners = Mutex<[ProcessProvisioner]>([])

        init() throws { folder = try ScriptFolder() }

        var all: [ProcessIdentity: String] { names.withLock { $0 } }

        func makeProvisioner() -> any Provisioner {
            let template = ProcessProvisioner.Template(
                program: "/bin/sh", flags: ["-c", "echo up; read -r line", "server"],
                scope: folder.path,
                logFolder: "\(folder.path)/logs", endWithScaler: true)
            let provisioner = ProcessProvisioner(
                template, thread: blockingThreads, loop: NIOSingletons.posixEventLoopGroup.next())
            provisioners.withLock { $0.append(provisioner) }
            return Recorder(base: provisioner, processes: self)
        }
    }

    private struct Recorder: Provisioner {
        let base: ProcessProvisioner
        let processes: Processes

        func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
            let place = try await base.launch(request)
            guard let process = pid_t(place.dropFirst("pid ".count)).flatMap(ProcessTable.identity)
            else {
                throw .notLaunched(place)
            }
            processes.names.withLock { $0[process] = request.instance.name }
            // Virtual time must not pass during the exec, in which the process has no name.
            while processes.folder.text("logs/\(request.instance).log") == "",
                ProcessTable.isRunning(process)
            {
                await Task.yield()
            }
            return place
        }

        func list() async throws(ProvisionerError) -> [ListedInstance] { try await base.list() }

        func terminate(_ instance: InstanceID) async throws(ProvisionerError) {
            try await base.terminate(instance)
        }
    }
}
