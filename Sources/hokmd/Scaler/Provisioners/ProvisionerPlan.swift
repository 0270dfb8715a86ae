package import Policy
package import YAML

/// All kinds of provisioners, each with its settings from `provisioner` in the policy file.
///
/// To add a provisioner, implement `Provisioner` in this folder and add a case here. The compiler
/// then points to the switches to extend, which are all in this file. A name that is not reserved
/// yet also goes into `ProvisionerChoice.Kind`, and new keys into config/policy.schema.json.
package enum ProvisionerPlan: Equatable, Sendable {
    case process(Process)
    case command(Script)
    case systemd(Units)

    package struct Process: Equatable, Sendable {
        /// The program to run; nil for the running hokmd itself.
        package var program: String?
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
        cluster: String, makeProcess: (Process) -> ProcessProvisioner
    ) -> any Provisioner {
        switch self {
        case .process(let process): makeProcess(process)
        case .command(let script): CommandProvisioner(script, cluster: cluster)
        case .systemd(let units): SystemdProvisioner(units)
        }
    }

    /// The scaler's default settings, adjusted to what this provisioner can do.
    package var scalerSettings: ScalerSettings {
        var settings = ScalerSettings()
        settings.outcomeWithin = max(settings.outcomeWithin, answersWithin)
        switch self {
        // Listing the processes of this machine costs very little.
        case .process: settings.listEvery = .seconds(1)
        case .command: settings.choosesVersion = true
        case .systemd: break
        }
        return settings
    }

    /// Whether a running scaler can change the settings, which replaces the provisioner.
    var isReloadable: Bool {
        switch self {
        // Only the provisioner that started a child process collects its exit status.
        case .process: false
        case .command, .systemd: true
        }
    }

    /// An upper limit for the duration of any call.
    package var answersWithin: Duration {
        switch self {
        case .process(let process): process.stopTimeMax + .seconds(5)
        // A launch is followed by a list that must contain the server.
        case .command(let script): script.timeMax * 2 + .seconds(5)
        case .systemd(let units): units.timeMax + .seconds(5)
        }
    }

    private static let times = Duration.seconds(1)...(.seconds(600))

    package init(_ choice: ProvisionerChoice) throws(YAMLError) {
        let node = choice.settings
        switch choice.type {
        case .process:
            var process = Process()
            if let node {
                _ = try node.mapping(allowedKeys: ["type", "program", "flags", "stopTime"])
                process.program = try node["program"]?.string()
                process.flags = try Self.words(node["flags"]) ?? []
                process.stopTimeMax = try Self.time(node["stopTime"]) ?? process.stopTimeMax
            }
            self = .process(process)
        case .command:
            guard let node, let command = node["command"] else {
                throw Self.error(choice, "a command provisioner needs its command")
            }
            _ = try node.mapping(allowedKeys: ["type", "command", "timeout"])
            guard let words = try Self.words(command), !words.isEmpty else {
                throw command.expected("a program, or a list of it and its arguments,")
            }
            var script = Script(words: words)
            script.timeMax = try Self.time(node["timeout"]) ?? script.timeMax
            self = .command(script)
        case .systemd:
            var units = Units()
            if let node {
                _ = try node.mapping(allowedKeys: ["type", "unit", "systemctl", "timeout"])
                if let unit = node["unit"] { units.template = try Self.template(unit) }
                if let words = try Self.words(node["systemctl"]), !words.isEmpty {
                    units.systemctl = words
                }
                units.timeMax = try Self.time(node["timeout"]) ?? units.timeMax
            }
            self = .systemd(units)
        case .docker, .kubernetes, .nomad, .ecs:
            // Reserved names. Until they are supported, a `command` of a few lines does the same.
            throw Self.error(
                choice,
                "\(choice.type.rawValue) is not supported yet; process, systemd and command are")
        }
    }

    private static func error(_ choice: ProvisionerChoice, _ reason: String) -> YAMLError {
        let mark = choice.settings.map { ($0["type"] ?? $0).mark }
        return YAMLError(at: mark ?? Mark(file: "policy", line: 1, column: 1), reason)
    }

    /// Reads one word or a list of words.
    private static func words(_ node: YAMLNode?) throws(YAMLError) -> [String]? {
        guard let node else { return nil }
        guard case .sequence(let elements) = node.content else { return [try node.string()] }
        var words: [String] = []
        for element in elements { words.append(try element.string()) }
        return words
    }

    private static func time(_ node: YAMLNode?) throws(YAMLError) -> Duration? {
        guard let node else { return nil }
        let time = try node.duration()
        guard times.contains(time) else {
            throw YAMLError(
                at: node.mark,
                "\(time.text) is not between \(times.lowerBound.text) and \(times.upperBound.text)")
        }
        return time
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
