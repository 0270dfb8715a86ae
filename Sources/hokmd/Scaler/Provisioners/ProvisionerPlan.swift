internal import HTTPClient
package import Policy
package import YAML

/// All kinds of provisioners, each with its settings from `provisioner` in the policy file.
///
/// To add a provisioner, implement `Provisioner` in this folder and add a case here. The compiler
/// then points to the switches to extend, in this file and in `ScalerSettings`. Its name also goes into
/// `ProvisionerChoice.Kind`, and its keys into config/policy.schema.json.
package enum ProvisionerPlan: Equatable, Sendable {
    case process(Process)
    case command(Script)
    case systemd(Units)
    case docker(DockerSettings)
    case kubernetes(KubernetesSettings)
    case nomad(NomadSettings)
    case ecs(ECSSettings)

    package struct Process: Equatable, Sendable {
        package static let standard = Process()

        /// The program to run; nil for the running hokmd itself.
        package var program: String?
        /// The programs of named versions.
        package var programs: ProgramPaths?
        /// Flags in addition to those that every server gets.
        package var flags: [String] = []
        package var stopTimeMax = ProcessProvisioner.Template.stopTimeMaxDefault
    }

    package struct Script: Equatable, Sendable {
        /// The program and its first arguments.
        package var words: [String]
        /// The time limit of each call. After it the script is killed, with all processes that it
        /// started.
        package var timeMax = Duration.seconds(60)
        /// The URL from which a new machine installs hokmd; nil for the machine's own sources.
        package var package: String?
        /// Arguments that a launch adds to `words` after the launches with the earlier ones have failed.
        package var alternatives: [[String]] = []

        package var hasVersionedPackage: Bool {
            package?.contains(PackageSource.versionMark) ?? false
        }

        /// The words of the plain command, and then those with each alternative.
        package var choices: [[String]] { [words] + alternatives.map { words + $0 } }
    }

    package struct Units: Equatable, Sendable {
        /// The part of the unit's name before the server's name.
        package var template = "hokmd-server@"
        /// The command to call: `systemctl`, `sudo systemctl` or `systemctl --user`.
        package var systemctl = ["systemctl"]
        package var timeMax = Duration.seconds(30)
    }

    /// - Parameter makeProcess: creates the `process` provisioner, which needs the settings and the
    ///   threads of this node.
    package func makeProvisioner(
        in context: ProvisionerContext, makeProcess: (Process) -> ProcessProvisioner
    ) -> any Provisioner {
        switch self {
        case .process(let process): makeProcess(process)
        case .command(let script): CommandProvisioner(script, cluster: context.cluster)
        case .systemd(let units): SystemdProvisioner(units)
        case .docker(let engine): DockerProvisioner(engine, in: context)
        case .kubernetes(let engine): KubernetesProvisioner(engine, in: context)
        case .nomad(let engine): NomadProvisioner(engine, in: context)
        case .ecs(let engine): ECSProvisioner(engine, in: context)
        }
    }

    /// Why the provisioner can't launch a version of this name; nil if it can try.
    package func refusal(ofVersion version: String) -> String? {
        switch self {
        case .process(let process):
            guard let programs = process.programs else {
                return "the process provisioner has one program: "
                    + "set its programs to a path such as /opt/hokmd/{version}/hokmd"
            }
            return programs.path(of: version) == nil ? "\(version) can't be part of a path" : nil
        case .command: return nil
        case .systemd:
            return "the systemd provisioner starts the installed program: upgrade the package"
        case .docker, .kubernetes, .nomad, .ecs: return ContainerImage.refusal(ofTag: version)
        }
    }

    /// It is equal for two plans only if they list the same machines.
    package var scope: ProvisionerScope {
        func place(_ endpoint: HTTPEndpoint?) -> String? { endpoint.map { "\($0)" } }
        let words: [String?] =
            switch self {
            case .process: ["process"]
            case .command(let script): ["command"] + script.choices.flatMap(\.self)
            case .systemd(let units): ["systemd", units.template] + units.systemctl
            case .docker(let engine): ["docker", place(engine.host), engine.scope]
            case .kubernetes(let engine):
                ["kubernetes", place(engine.address), engine.namespace, engine.deployment]
            case .nomad(let engine):
                ["nomad", place(engine.endpoint), engine.namespace, engine.job]
            case .ecs(let engine): ["ecs", place(engine.endpoint), engine.region, engine.cluster]
            }
        return ProvisionerScope(of: words.map { $0 ?? "" })
    }

    package var launchesBalancers: Bool {
        switch self {
        case .process, .command: true
        case .systemd, .docker, .kubernetes, .nomad, .ecs: false
        }
    }

    /// An upper limit for the duration of any call.
    package var answersWithin: Duration {
        switch self {
        case .process(let process): process.stopTimeMax + .seconds(5)
        // A launch is followed by a list that must contain the server.
        case .command(let script): script.timeMax * 2 + .seconds(5)
        case .systemd(let units): units.timeMax + .seconds(5)
        case .docker(let engine): engine.answersWithin
        case .kubernetes(let engine): engine.timeMax + .seconds(5)
        case .nomad(let engine): engine.timeMax + .seconds(5)
        case .ecs(let engine): engine.timeMax + .seconds(5)
        }
    }

    /// Uses no file, network or environment, so that `hokmd policy check` works on any machine.
    package init(_ choice: ProvisionerChoice) throws(YAMLError) {
        let node = choice.settings
        switch choice.type {
        case .process:
            var process = Process()
            if let node {
                _ = try node.mapping(allowedKeys: [
                    "type", "program", "programs", "flags", "stopTime",
                ])
                process.program = try node["program"]?.string()
                process.programs = try node["programs"].map(ProgramPaths.init)
                process.flags = try node["flags"]?.words() ?? []
                process.stopTimeMax = try node["stopTime"]?.timeLimit() ?? process.stopTimeMax
            }
            self = .process(process)
        case .command:
            guard let node, let command = node["command"] else {
                throw Self.error(choice, "a command provisioner needs its command")
            }
            _ = try node.mapping(allowedKeys: [
                "type", "command", "timeout", "package", "alternatives",
            ])
            var script = Script(words: try command.program())
            script.package = try node["package"]?.string()
            // Root installs that file on each machine.
            if let source = node["package"], script.package?.hasPrefix("https://") != true {
                // The address may have a password.
                throw YAMLError(at: source.mark, "the https address of hokmd's package is expected")
            }
            script.timeMax = try node["timeout"]?.timeLimit() ?? script.timeMax
            script.alternatives = try node["alternatives"].map(Self.alternatives) ?? []
            self = .command(script)
        case .systemd:
            var units = Units()
            if let node {
                _ = try node.mapping(allowedKeys: ["type", "unit", "systemctl", "timeout"])
                if let unit = node["unit"] { units.template = try Self.template(unit) }
                if let words = try node["systemctl"]?.words(), !words.isEmpty {
                    units.systemctl = words
                }
                units.timeMax = try node["timeout"]?.timeLimit() ?? units.timeMax
            }
            self = .systemd(units)
        case .docker: self = .docker(try DockerSettings(Self.settings(of: choice)))
        case .kubernetes: self = .kubernetes(try KubernetesSettings(Self.settings(of: choice)))
        case .nomad: self = .nomad(try NomadSettings(Self.settings(of: choice)))
        case .ecs: self = .ecs(try ECSSettings(Self.settings(of: choice)))
        }
    }

    private static func alternatives(_ node: YAMLNode) throws(YAMLError) -> [[String]] {
        try node.sequence().map { entry throws(YAMLError) in
            guard case .sequence(let words) = entry.content, !words.isEmpty else {
                throw entry.expected("a list of arguments, such as [--type, cx33],")
            }
            return try entry.words()
        }
    }

    private static func settings(of choice: ProvisionerChoice) throws(YAMLError) -> YAMLNode {
        guard let node = choice.settings else {
            throw error(choice, "the \(choice.type.rawValue) provisioner needs its settings")
        }
        return node
    }

    private static func error(_ choice: ProvisionerChoice, _ reason: String) -> YAMLError {
        let mark = choice.settings.map { ($0["type"] ?? $0).mark }
        return YAMLError(at: mark ?? SourcePosition(file: "policy", line: 1, column: 1), reason)
    }

    /// Reads a template unit's name. `hokmd-server`, `hokmd-server@` and `hokmd-server@.service`
    /// mean the same.
    private static func template(_ node: YAMLNode) throws(YAMLError) -> String {
        let text = try node.string()
        let name = text.hasSuffix(".service") ? text.dropLast(".service".count) : text[...]
        let stem = name.hasSuffix("@") ? name.dropLast() : name
        guard InstanceID(String(stem)).isPlain else {
            throw node.expected("a template unit's name")
        }
        return "\(stem)@"
    }
}
