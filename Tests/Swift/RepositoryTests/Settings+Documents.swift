@testable import hokmd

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

            The option `log-level` can be given as the flag `--log-level`, as the variable `HOKMD_LOG_LEVEL`, or as
            the key `log-level` in the YAML file that `config` names, and so can every other option. Flags override
            variables, and variables override the file. [config/hokmd.yaml](../config/hokmd.yaml) is such a file,
            with every default.

            An unknown option or invalid value is refused at start, in one line on standard error: for a file
            with its line and column. `hokmd check --config FILE` reports the same without starting.
            A variable `HOKMD_…` that no option has is only a warning, since orchestrators set some by themselves.

            `HOKMD_ADMIN` and `HOKMD_ADMIN_TOKEN_FILE` also tell commands such as `hokmd status` which node to
            ask. So that they can be exported, a node prefers its file's `admin` and `admin-token-file` to them,
            with a warning in the log. The variables still count where the file has only the default, and where
            `HOKMD_ADMIN` has port 0 or all addresses (`0.0.0.0`, `[::]`).

            A time is written with its unit: `250us`, `500ms`, `1.5s`, `10m`, `2h`, `7d`; only `0`
            needs none. `true` may also be `yes`, `on` or `1`, and `false` the opposite, in any case; a flag alone means
            `true`. A list, marked with `…` below, is text with commas (`a:1, b:2`), a repeated flag, or a YAML list.
            IPv6 addresses need no quotation marks: `players: [::1]:8080`.

            All text files, and the bodies of requests to the admin port, may be UTF-8 or UTF-16, with or without
            a byte-order mark, and with any line ends. Only `hokmd audit verify` needs a log's exact bytes.
            An error names the line and the column of invalid JSON, of a byte in another encoding, and of a
            non-breaking space that looks like a plain one.

            ## Options

            The column *inherited* states whether [launched servers](provisioners.md#what-servers-inherit) get the
            scaler's value.

            | option | meaning | default | inherited |
            |---|---|---|---|

            """
        for setting in table {
            let form = setting.placeholder.replacing("|", with: "\\|")
            let cells = [
                "`\(setting.name)` `\(form)\(setting.arity == .list ? ",…" : "")`",
                setting.help + (setting.inFile ? "" : " It has no key in the file."),
                setting.defaultText.map { "`\($0)`" } ?? setting.absent ?? "",
                setting.inherited.rawValue,
            ]
            text += "| \(cells.joined(separator: " | ")) |\n"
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
}
