extension Settings {
    /// The text of `config/hokmd.yaml`: every option of the file with its default and its meaning.
    static var defaultFile: String {
        var text = """
            # Every option of hokmd with its default. Start with `hokmd --config FILE`; `hokmd check
            # --config FILE` checks a file. Flags override variables, and variables override the file.

            """
        for setting in table where setting.inFile {
            text += "\n"
            for line in wrapped(setting.help, width: 98) { text += "# \(line)\n" }
            text += "# \(setting.flag) \(setting.placeholder), \(setting.variable)\n"
            switch (setting.defaultText, setting.arity) {
            case (let value?, _): text += "\(setting.name): \(value)\n"
            case (nil, .list): text += "# \(setting.name): [\(setting.placeholder)]\n"
            case (nil, _): text += "# \(setting.name): \(setting.placeholder)\n"
            }
        }
        return text
    }

    /// The text of `docs/configuration.md`.
    static var reference: String {
        var text = """
            # Configuration

            Every option can be given in three ways: as a flag, as an environment variable, or as a
            line of a YAML file that `--config FILE` (or `HOKMD_CONFIG`) names. Flags override
            variables, and variables override the file. [config/hokmd.yaml](../config/hokmd.yaml) is such a file, with
            every default.

            An unknown option or invalid value is refused at start, in one line on standard error: for a file
            with its line and column. `hokmd check --config FILE` reports the same without starting.
            A variable `HOKMD_…` that no option has is only a warning, since orchestrators set some by themselves.

            `HOKMD_ADMIN` and `HOKMD_ADMIN_TOKEN_FILE` also tell commands such as `hokmd status` which node to
            ask. So that they can be exported, a node prefers its file's `admin` and `admin-token-file` to them,
            with a warning in the log. The variables still count where the file has only the default, and where
            `HOKMD_ADMIN` has port 0 or all addresses (`0.0.0.0`, `[::]`).

            The column *inherited* states whether [launched servers](provisioners.md#what-servers-inherit) get the
            scaler's value.

            A time is written with its unit: `250us`, `500ms`, `1.5s`, `10m`, `2h`, `7d`; only `0`
            needs none. `true` may also be `yes`, `on` or `1`, and `false` the opposite, in any case. A list is
            text with commas (`a:1, b:2`), a repeated flag, or a YAML list. IPv6 addresses need no quotation
            marks: `players: [::1]:8080`.

            Files may be saved as UTF-8 or UTF-16, with any line ends; this holds for keys, tokens, policies and
            traces too. An error names the line and the byte where a file has another encoding, and a
            non-breaking space that looks like a plain one.

            """
        for setting in table {
            text +=
                "\n## `\(setting.name)`\n\n\(wrapped(setting.help, width: 100).joined(separator: "\n"))\n\n"
            text +=
                "| flag | variable | in the file | default | inherited |\n|---|---|---|---|---|\n"
            let placeholder = setting.placeholder.split(separator: "|").joined(separator: "\\|")
            let key =
                switch (setting.inFile, setting.arity) {
                case (false, _): "–"
                case (true, .list): "`\(setting.name): [\(placeholder)]`"
                default: "`\(setting.name): \(placeholder)`"
                }
            let flag = setting.arity == .boolean ? setting.flag : "\(setting.flag) \(placeholder)"
            let value = setting.defaultText.map { "`\($0)`" } ?? setting.absent ?? ""
            text += "| `\(flag)` | `\(setting.variable)` | \(key) | \(value) "
            text += "| \(setting.inherited.rawValue) |\n"
        }
        return text + """

            ## Signals and exit codes

            SIGTERM or SIGINT: players are told to reconnect (close code 1012), other servers take over the
            rooms, and the process ends with 0: in mode `all` within 5 seconds, else when `drain-spread` is over
            and the rooms have gone, for which it waits a minute at most. A second one ends it at once. SIGHUP
            reads the configuration again and applies `log-level`, the keys of `key-file` and the
            certificates; other changes are named in the log and wait for a restart. A file that is
            wrong is refused with a line in the log, and nothing changes.

            | exit code | meaning |
            |---|---|
            | 0 | stopped as asked |
            | 1 | it failed while running, or `hokmd check` found something wrong |
            | 64 | a flag or a variable is wrong |
            | 69 | an address to listen on is in use or not local, the name is taken, or `state-dir` cannot be used |
            | 78 | the configuration file is wrong, or a key, token, certificate or policy that it names; or the cluster runs an incompatible release |
            | 143 | a second SIGTERM ended it at once |

            """
    }

    /// The options for `hokmd --help`.
    static var help: String {
        table.map { setting in
            let usage =
                setting.arity == .boolean ? setting.flag : "\(setting.flag) \(setting.placeholder)"
            let value = setting.defaultText ?? setting.absent ?? ""
            let lines = wrapped("\(setting.help) (default: \(value))", width: 72)
            return "  \(usage)\n" + lines.map { "      \($0)\n" }.joined()
        }.joined()
    }

    /// Breaks text into lines at spaces. A word that is longer than a line gets a line of its own.
    private static func wrapped(_ text: String, width: Int) -> [String] {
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
