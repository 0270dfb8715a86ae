package import Core
internal import Glibc
package import NIOCore
package import NIOPosix
internal import Platform
internal import Synchronization

/// Runs servers as processes on this machine. Each has a session of its own, so a restarted scaler
/// finds them still running.
package final class ProcessProvisioner: Provisioner {
    /// The settings that all servers are started with.
    package struct Template: Sendable {
        /// The running program itself, even if its file was replaced by a newer version.
        package static let ownProgram = "/proc/self/exe"

        package var program: String
        /// The programs of named versions.
        package var programs: ProgramPaths?
        /// All flags except the server's name and the addresses to join.
        package var flags: [String]
        /// The environment variables that a server inherits from this process.
        package var inherited = [
            "PATH", "HOME", "LANG", "TZ", "XDG_RUNTIME_DIR", "SWIFT_BACKTRACE",
        ]
        /// Further variables, as `NAME=VALUE`.
        package var assignments: [String] = []
        /// Distinguishes these servers from the servers of other scalers on this machine.
        package var scope: String
        /// The folder with a log file for each server, `ID.log`.
        package var logFolder: String
        /// Whether the servers end when this process ends, for any reason. Then a restarted scaler
        /// finds none.
        package var endWithScaler: Bool
        /// Whether the logs stay even then. They show the next scaler which servers have ended here.
        package var keepsLogs = false
        /// How long a server may take to end after SIGTERM, before it receives SIGKILL.
        package var stopTimeMax = Template.stopTimeMaxDefault
        /// A server needs up to a minute to give its rooms away.
        package static let stopTimeMaxDefault = Duration.seconds(65)

        package init(
            program: String = Template.ownProgram, flags: [String], scope: String,
            logFolder: String, endWithScaler: Bool
        ) {
            self.program = program
            self.flags = flags
            self.scope = scope
            self.logFolder = logFolder
            self.endWithScaler = endWithScaler
        }
    }

    /// The environment variable that makes a server end when its standard input is closed.
    package static let lifelineVariable = "HOKMD_INSTANCE_LIFELINE"

    /// Whether a scaler on this machine started this process and expects to find it again.
    package static var launchedThisProcess: Bool { getenv(ProcessTable.scopeVariable) != nil }

    /// The start time of this process in the kernel's clock ticks. Together with the process id it
    /// is unique.
    package static var ownStart: UInt64 { ProcessTable.identity(getpid())?.startTicks ?? 0 }

    private let settings: Mutex<Template>
    /// Reads /proc and starts programs, which both block. It does one at a time.
    private let thread: NIOThreadPool
    private let loop: any EventLoop
    private let state: Mutex<State>

    private struct State {
        var table: ProcessTable
        /// Children of this process, whose exit status has to be collected.
        var children: Set<ProcessIdentity> = []
        var lifeline: LifelinePipe?
    }

    private static let pollInterval = Duration.milliseconds(50)
    private static let killTimeMax = Duration.seconds(2)

    /// - Parameter loop: used for timers.
    package init(_ template: Template, thread: NIOThreadPool, loop: any EventLoop) {
        settings = Mutex(template)
        self.thread = thread
        self.loop = loop
        state = Mutex(State(table: ProcessTable(scope: template.scope)))
    }

    /// New settings must keep the scope. They go to this provisioner, because only the one that has started a
    /// process collects its exit status.
    package var template: Template {
        get { settings.withLock { $0 } }
        set { settings.withLock { $0 = newValue } }
    }

    package var defaultVersion: String? { template.programs?.version(of: template.program) }

    package var launchesOnThisMachine: Bool { true }

    package func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
        precondition(request.instance.isPlain, "invalid server name: \(request.instance)")
        let (program, version) = try await program(for: request)
        return try await blocking { provisioner throws(SystemError) in
            if let found = try provisioner.servers().first(where: { $0.id == request.instance }) {
                return "pid \(found.identity.pid)"
            }
            var request = request
            request.version = version
            return try provisioner.start(program, for: request)
        }
    }

    private func program(for request: LaunchRequest) async throws(ProvisionerError)
        -> (path: String, version: String?)
    {
        guard let version = request.version, let programs = template.programs else {
            return (template.program, request.version ?? defaultVersion)
        }
        let path = programs.path(of: version)
        guard let path, try await blocking({ _ in access(path, X_OK) == 0 }) else {
            throw .failed("processes: version \(version) has no program \(path ?? "of that name")")
        }
        return (path, version)
    }

    package func list() async throws(ProvisionerError) -> [ListedInstance] {
        try await blocking { provisioner throws(SystemError) in
            try provisioner.servers().map { ListedInstance(id: $0.id, version: $0.version) }
        }
    }

    /// A server without a log file here may run on the machine of another scaler.
    package func responsible(for servers: Set<NodeID>) -> Set<NodeID> {
        let names = ServerLog.logs(in: template.logFolder).map { $0.dropLast(".log".count) }
        return servers.intersection(names.map { NodeID(name: String($0)) })
    }

    /// The running servers, each as `NAME (pid NUMBER)`.
    package func descriptions() async throws(ProvisionerError) -> [String] {
        try await blocking { provisioner throws(SystemError) in
            try provisioner.servers().map { "\($0.id) (pid \($0.identity.pid))" }
        }
    }

    package func terminate(_ instance: InstanceID) async throws(ProvisionerError) {
        let found = try await blocking { provisioner throws(SystemError) in
            try provisioner.servers().filter { $0.id == instance }.map(\.identity)
        }
        for identity in found { try await end(identity, within: template.stopTimeMax) }
    }

    /// Ends all servers at the same time. They get SIGKILL if they have not ended within `time`
    /// after SIGTERM.
    package func endAll(within time: Duration) async throws(ProvisionerError) {
        let found = try await blocking { provisioner throws(SystemError) in
            // Includes the children of this process, because one that has just been started does
            // not show its name yet.
            let others = try provisioner.servers().map(\.identity)
            return provisioner.state.withLock { $0.children.union(others) }
        }
        for identity in found { Self.send(SIGTERM, to: identity) }
        let deadline = ContinuousClock.now.advanced(by: time)
        for identity in found {
            try await end(identity, within: deadline - ContinuousClock.now)
        }
        if template.endWithScaler, !template.keepsLogs { ServerLog.remove(template.logFolder) }
    }

    private func end(
        _ identity: ProcessIdentity, within time: Duration
    ) async throws(ProvisionerError) {
        Self.send(SIGTERM, to: identity)
        if await isGone(identity, within: time) { return }
        Self.send(SIGKILL, to: identity)
        guard await isGone(identity, within: Self.killTimeMax) else {
            throw .timedOut("ending process \(identity.pid)", time + Self.killTimeMax)
        }
    }

    private func isGone(_ identity: ProcessIdentity, within time: Duration) async -> Bool {
        let deadline = ContinuousClock.now.advanced(by: time)
        while true {
            if !ProcessTable.isRunning(identity) {
                // It may have become a zombie just now.
                reap()
                return true
            }
            guard ContinuousClock.now < deadline else { return false }
            try? await loop.scheduleTask(in: TimeAmount(Self.pollInterval)) {}.futureResult.get()
        }
    }

    /// Sends a signal, but never to another process that has the same process id by now.
    private static func send(_ signal: CInt, to identity: ProcessIdentity) {
        guard ProcessTable.isRunning(identity) else { return }
        kill(identity.pid, signal)
    }

    private func servers() throws(SystemError) -> [ServerChild] {
        reap()
        return try state.withLock { state throws(SystemError) in try state.table.servers() }
    }

    /// Collects the exit status of ended children, which would otherwise remain as zombies.
    private func reap() {
        state.withLock { state in
            state.children = state.children.filter { ChildProcesses.status(of: $0.pid) == nil }
        }
    }

    private func start(_ program: String, for request: LaunchRequest) throws(SystemError)
        -> String
    {
        let log = try ServerLog.open(request.instance.name, in: template.logFolder)
        defer { close(log) }
        // The template has the flags for a server, so the mode may need to be replaced.
        var flags = template.flags
        if let mode = flags.firstIndex(of: "--mode"), flags.dropFirst(mode + 1).first == "server" {
            flags[mode + 1] = request.instance.mode
        }
        flags +=
            ["--name", request.instance.name]
            + request.join.flatMap { ["--join", $0] }
        return try state.withLock { state throws(SystemError) -> String in
            if template.endWithScaler, state.lifeline == nil { state.lifeline = try LifelinePipe() }
            let lifeline = state.lifeline
            let pid = try Spawning(
                program: program,
                name: program == Template.ownProgram ? "hokmd" : nil, arguments: flags,
                environment: Spawning.inherited(template.inherited) + template.assignments
                    + state.table.variables(for: request) + request.optionAssignments
                    + (lifeline == nil ? [] : ["\(Self.lifelineVariable)=1"]),
                input: lifeline?.readEnd, output: log, errors: log
            ).start()
            if let identity = ProcessTable.identity(pid) { state.children.insert(identity) }
            return "pid \(pid)"
        }
    }

    private func blocking<Result: Sendable>(
        _ body: @escaping @Sendable (ProcessProvisioner) throws(SystemError) -> Result
    ) async throws(ProvisionerError) -> Result {
        do {
            return try await thread.runIfActive { try body(self) }
        } catch {
            throw .failed("processes: \(error)")
        }
    }
}

/// A pipe that is never written to. Its reading end, which servers have as standard input, reports
/// the end of the data when this process ends.
private final class LifelinePipe: Sendable {
    let readEnd: CInt
    private let writeEnd: CInt

    init() throws(SystemError) {
        (readEnd, writeEnd) = try File.pipe()
    }

    deinit {
        close(readEnd)
        close(writeEnd)
    }
}
