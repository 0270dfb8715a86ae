@testable import hokmd

extension Settings {
    /// The text of `config/hokmd.yaml`: every option of the file with its default and its meaning.
    static var defaultFile: String {
        var text = """
            # Every option of hokmd with its default. Remove the `#` only of those that you change, so that a
            # later release can improve the others. Start with `hokmd --config FILE`; `hokmd check --config
            # FILE` checks a file. Flags override variables, and variables override the file.

            """
        for setting in table where setting.inFile {
            text += "\n"
            let absent = setting.absent.flatMap { $0 == "none" ? nil : " Default: \($0)." } ?? ""
            for line in Help.wrapped(setting.help + absent, width: 98) { text += "# \(line)\n" }
            text += "# \(setting.flag) \(setting.placeholder), \(setting.variable)\n"
            switch (setting.defaultText, setting.arity) {
            case (let value?, _): text += "# \(setting.name): \(value)\n"
            case (nil, .list): text += "# \(setting.name): [\(setting.placeholder)]\n"
            case (nil, _): text += "# \(setting.name): \(setting.placeholder)\n"
            }
        }
        return text
    }

    /// The text of `docs/configuration.md`.
    static var reference: String {
        var text = referenceBeforeOptions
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
        return text + referenceAfterOptions
    }

    private static let referenceBeforeOptions = """
        # Configuration

        You can set each option in three ways. These lines have the same effect:

        ```sh
        hokmd --log-level debug
        HOKMD_LOG_LEVEL=debug hokmd
        echo 'log-level: debug' >hokmd.yaml && hokmd --config hokmd.yaml
        ```

        Flags override variables, and variables override the file. [config/hokmd.yaml](../config/hokmd.yaml) is
        a file that lists every option.

        A node does not start with an unknown option or an invalid value. `hokmd check` reports the same
        mistakes without starting a node, and names their line and column:

        ```console
        $ hokmd check --config hokmd.yaml
        hokmd: hokmd.yaml:1:1: unknown key 'log-levl'; did you mean log-level?
        ```

        An unknown variable that begins with `HOKMD_` causes only a warning, because orchestrators such as
        Kubernetes set such variables by themselves.

        Two variables do not override the file: `HOKMD_ADMIN` and `HOKMD_ADMIN_TOKEN_FILE`. You may have
        exported them to select the node for commands such as `hokmd status`. So if a node's file sets `admin`
        or `admin-token-file` to another value than the default, the node uses the file's value and logs a
        warning. Both variables do override the file if `HOKMD_ADMIN` has port 0 or the host `0.0.0.0` or
        `[::]`.

        ## Values

        - Write a time with its unit: `250us`, `500ms`, `1.5s`, `10m`, `2h` or `7d`. Only `0` needs no unit.
        - For `true` you may also write `yes`, `on` or `1`, and for `false` also `no`, `off` or `0`, in upper or
          lower case. A flag without a value means `true`.
        - The table marks lists with `…`. Separate their items by commas (`a:1, b:2`), repeat the flag, or write
          a YAML list.
        - IPv6 addresses need no quotation marks: `players: [::1]:8080`.

        All text files that hokmd reads, and the bodies of requests to the admin port, may be UTF-8, or UTF-16
        with a byte-order mark, and may have any line ends. Do not convert an audit log, though, because
        `hokmd audit verify` needs its exact bytes. If a file has invalid JSON, a byte in another encoding, or a
        non-breaking space in place of a plain one, the error names the line and the column.

        ## Options

        The column *inherited* shows whether the
        [servers that a scaler launches](provisioners.md#what-servers-inherit) get the scaler's value of the
        option. "With `process`" means that they get it only from that provisioner.

        | option | meaning | default | inherited |
        |---|---|---|---|

        """

    private static let referenceAfterOptions = """

        ## Signals and exit codes

        **SIGTERM and SIGINT** stop the node cleanly. Its players move to another balancer, or get the close
        code 1012, which makes them reconnect. Its rooms move to other servers, or are stored. That usually takes a few
        seconds, and with thousands of players up to 45 s. Allow every node 65 s beyond `drain-spread`, because a busy
        server waits for its rooms to move, and a node with a `state-dir` until another disk has its data. A second
        signal ends the process at once.

        **SIGHUP** makes the node read its configuration again. It applies `log-level` and `dry-run`, reloads
        the keys in `key-file` and the certificate, and reopens the audit log if that was moved. Other changed
        options need a restart, and the node names them in its log. If the file is invalid, the node logs
        `reload refused` and keeps its configuration.

        | exit code | meaning |
        |---|---|
        | 0 | The node stopped cleanly. |
        | 1 | The node failed while running, or `hokmd check` found a mistake. |
        | 64 | A flag or a variable is invalid. |
        | 69 | An address to listen on is in use or not local, the node's name is taken, its `state-dir` can't be used, or the cluster was recovered without it. |
        | 78 | The configuration file is invalid, or a key, token or certificate that it names. A node of mode `scaler` also needs a valid policy. The node also exits with 78 if its settings would lose stored rooms, or if the cluster runs an incompatible release. |
        | 130, 143 | A second signal ended the node at once: 130 for SIGINT, and 143 for SIGTERM. |

        """
}
