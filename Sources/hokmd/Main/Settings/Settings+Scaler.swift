import Glibc
import Policy
import Provisioners

extension Settings {
    /// This machine's policy: the configured file, or the one that is part of the program.
    func scalingPolicy() throws(Failure) -> ScalingPolicy {
        do throws(Failure) {
            let read =
                if let file = policy?.text { try PolicyFile.read(file) } else {
                    try PolicyFile.builtIn()
                }
            try PolicyFile.checkProvisioner(of: read)
            return read
        } catch { throw Failure(.badConfiguration, error.reason) }
    }

    /// Whether servers that the scaler launches as processes end with it. They do if there is no
    /// state directory, because a restarted scaler could not recognize them, and under `make run`.
    var serversEndWithScaler: Bool {
        stateDirectory == nil || getenv("HOKMD_INSTANCE_END_WITH_SCALER") != nil
    }

    /// How to launch servers of the same cluster on this machine.
    func serverTemplate(_ plan: ProvisionerPlan.Process) -> ProcessProvisioner.Template {
        var template = ProcessProvisioner.Template(
            program: plan.program ?? ProcessProvisioner.Template.ownProgram,
            flags: serverFlags(beside: plan.flags), scope: serverScope,
            logFolder: serverLogFolder, endWithScaler: serversEndWithScaler)
        if capacity == .auto, !Self.names(in: plan.flags).contains("--capacity") {
            template.assignments = ["\(CapacitySetting.launchVariable)=\(capacity.text)"]
        }
        template.programs = plan.programs
        template.keepsLogs = stateDirectory != nil
        template.stopTimeMax = plan.stopTimeMax
        return template
    }

    /// The flags of a launched server: the settings of this node that also apply to a server, with
    /// free ports. Flags in `more` take precedence.
    private func serverFlags(beside more: [String]) -> [String] {
        let assigned: [(name: String, text: String)] = [
            ("mode", Mode.server.text), ("gossip", gossipAddress.with(port: 0).text),
            ("link", linkAddress.with(port: 0).text),
            ("admin", "127.0.0.1:0"),
        ]
        let given = Self.names(in: more)
        let own = (assigned + inheritedFlags).filter { !given.contains("--\($0.name)") }
        return own.flatMap { name, text -> [String] in
            let isBoolean = Self.table.contains { $0.name == name && $0.arity == .boolean }
            return isBoolean ? ["--\(name)=\(text)"] : ["--\(name)", text]
        } + more
    }

    private static func names(in flags: [String]) -> Set<Substring> {
        Set(flags.map { $0.prefix { $0 != "=" } })
    }

    /// Identifies the scaler that launched a server, so that a restarted scaler finds its own
    /// servers. It is unique to a state directory or, without one, to this process.
    private var serverScope: String {
        guard let folder = stateDirectory?.text else { return "\(cluster.text) of \(processName)" }
        return "\(cluster.text) in \(OwnedFile.absolute(folder))"
    }

    private var serverLogFolder: String {
        if let folder = stateDirectory?.text { return "\(folder)/servers" }
        return "\(RuntimeFolder.path)/hokmd-\(getuid())-\(cluster.text)-\(getpid())"
    }

    /// The process id together with the start time, because ids are used again.
    private var processName: String {
        "\(getpid())@\(ProcessProvisioner.ownStart)"
    }
}
