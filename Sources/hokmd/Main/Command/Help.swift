/// The help texts of the program as a whole. The argument parser writes the help of each command.
enum Help {
    /// The options that most operators set, each with the form of its value and a hint.
    static let usualOptions: [(name: String, value: String, hint: String)] = [
        ("mode", "MODE", "server, balancer, scaler, or all (the default)"),
        ("config", "FILE", "a YAML file with options"),
        ("name", "NAME", "the node's name; by default the host's"),
        ("players", "HOST:PORT", "where players connect; by default port 8080"),
        ("admin", "HOST:PORT", "the dashboard and commands; by default 127.0.0.1:7801"),
        ("gossip", "HOST:PORT", "where other nodes find this one; by default port 7946"),
        ("join", "HOST:PORT", "the gossip address of a node of the cluster"),
        ("key-file", "FILE", "the cluster's key; needed with several machines"),
        ("state-dir", "DIR", "the folder that stores games across restarts"),
        ("policy", "FILE", "the scaling policy"),
        ("tls-cert", "FILE", "the certificate for HTTPS"),
        ("tls-key", "FILE", "its private key"),
    ]

    /// The help text that the arguments ask for; nil if they ask for no help, or for the help of a command.
    static func text(for arguments: [String]) -> String? {
        if arguments == ["help", "options"] { return options }
        if arguments == ["help", "commands"] { return Hokmd.helpMessage() }
        let isForCommand = arguments.first.map(Hokmd.commandNames.contains) ?? false
        let asks = arguments == ["help"] || arguments.contains("--help") || arguments.contains("-h")
        return asks && !isForCommand ? overview : nil
    }

    /// It fits a terminal of 80 columns and 24 lines.
    private static var overview: String {
        let commands = Hokmd.configuration.groupedSubcommands.map { group in
            let names = group.subcommands.compactMap { $0.configuration.commandName }
            return row(group.name, width: 13, names.joined(separator: ", "))
        }
        let options = usualOptions.map { row("--\($0.name) \($0.value)", width: 22, $0.hint) }
        return """
            hokmd hosts the card game Hokm. Usage: hokmd COMMAND, or hokmd [options]

            Commands (hokmd help COMMAND explains one, and hokmd help commands all):
            \(commands.joined(separator: "\n"))

            Without a command it runs a node. Usual options (hokmd help options has all):
            \(options.joined(separator: "\n"))
            """
    }

    private static func row(_ key: String, width: Int, _ text: String) -> String {
        "  " + key + String(repeating: " ", count: width - key.count) + text
    }

    private static var options: String {
        let entries = Settings.table.map { setting in
            let usage =
                setting.arity == .boolean ? setting.flag : "\(setting.flag) \(setting.placeholder)"
            let value = setting.defaultText ?? setting.absent ?? ""
            let lines = wrapped("\(setting.help) (default: \(value))", width: 72)
            return "\n  \(usage)" + lines.map { "\n      \($0)" }.joined()
        }
        return """
            Every option can also be set in the file that --config names, or in a variable
            HOKMD_…. Flags override variables, and variables override the file.
            \(entries.joined())
              --version
                  Prints the program's version.
            """
    }

    /// Breaks text into lines at spaces. A word that is longer than a line gets a line of its own.
    static func wrapped(_ text: String, width: Int) -> [String] {
        var lines: [String] = []
        for word in text.split(separator: " ") {
            if let last = lines.last, last.count + 1 + word.count <= width {
                lines[lines.count - 1] = "\(last) \(word)"
            } else {
                lines.append(String(word))
            }
        }
        return lines
    }
}
