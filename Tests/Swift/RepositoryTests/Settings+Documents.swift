import ClusterConfiguration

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
                setting.scopeText,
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

        ## The cluster's configuration

        A cluster has one numbered configuration: the policy, the options that the table below marks `cluster`, and the
        content of their files. **To change it, edit the file on any machine.** Within a second, the node applies your
        edit to the version in force, checks the result, and has a quorum store it. Removing a line is an edit too,
        which sets the default on all nodes, except that `auth` needs an explicit `off`. A changed flag or variable counts at the node's next start.

        Only what you have changed counts. So the files on the other machines become outdated and do no harm, also
        after a machine is restored with its `state-dir`, and you can deploy one file to all machines in any order.
        But a list, or a file that an option names, is one value: pull before you edit an outdated one.

        | command | effect |
        |---|---|
        | `hokmd config` | Shows the version in force, the latest changes, and where this machine's files differ. It prints no secret. |
        | `sudo hokmd config pull` | Brings this machine's files up to date. Without the package, add `--config` or `--policy`. A replaced policy has no comments, and the former file stays as `.old`. |
        | `sudo hokmd config revert [VERSION]` | Goes back to one of the last ten versions. The result is a new version, and all files stay as they are. |
        | `sudo hokmd config push [OPTION…]` | Gives the cluster this machine's values of the settings that an alarm names, or of these options, or its `policy`. |

        - **An edit that is not in force raises an alarm**, which names the file and the line: `configuration_refused`,
          or the alarm for that kind of file. The edit may have a mistake, lack a quorum, or undo a change that the node
          did not have when you made it.
        - **Some options need a restart**: `replicas`, `durability`, `bots`, `bot-think`, `results-size`, `webhook-url`,
          `webhook-events`, and adding or removing a file of the webhook or of the database. The alarm `restart_needed`
          names each node that still needs one. Replace a launched server with `hokmd drain`.
        - **Players keep their games** when an option changes, except for `base-path`, whose former address then ends.
        - **A machine that joins changes nothing.** If it has other values than the cluster, apart from shipped
          defaults, its log and its status name them, and it does not serve until you pull or push. Only the first
          server, balancer, scaler or node with a `state-dir` brings the options of its kind. Launched servers ignore
          their own values.
        - **A node without a `state-dir`** is known by its name. Under another name it joins anew. The cluster
          remembers 32 such nodes. If all nodes of a cluster without disks stop, the first one to start brings its files.
        - **A secret goes only to the nodes that use it.** Scalers also keep the balancers' secrets, for the balancers
          that they launch.

        ### Values of a machine's own

        A machine may keep its own *listener*: `players`, `redirect`, `players-tls`, the certificate and the
        `proxy-protocol…` options, as one group. The same holds for `store-url-file`, `connections-max` and
        `drain-spread`. The first machine that sets one of them gives it to the cluster, and its later edits go there too.
        Another machine that sets other values keeps them for itself, unless you push them. A new certificate for the
        same host names replaces the cluster's. A machine that has a `store-url-file` always uses its own.

        A balancer without a listener takes the cluster's if that has `tls-cert` or `redirect`. Launched balancers take
        it in any case, and only they take `connections-max` and `drain-spread`.

        ## Options

        The last column shows whether an option belongs to the cluster or to a machine, and whether the
        [servers that a scaler launches](provisioners.md#what-servers-inherit) inherit the scaler's value.

        | option | meaning | default | belongs to |
        |---|---|---|---|

        """

    private static let referenceAfterOptions = """

        ## Signals and exit codes

        **SIGTERM and SIGINT** stop the node cleanly. Its players move to another balancer, or get the close
        code 1012, which makes them reconnect. Its rooms move to other servers, or are stored. That usually takes a few
        seconds, and with thousands of players up to 45 s. Allow every node 65 s beyond `drain-spread`, because a busy
        server waits for its rooms to move, and a node with a `state-dir` until another disk has its data. A second
        signal ends the process at once.

        **SIGHUP** makes the node read all its files at once. It applies `log-level`, reloads the keys in `key-file`, and
        reopens the audit log if that was moved. A machine's other options need a restart. If the file is invalid, the
        node logs `reload refused` and keeps its configuration.

        | exit code | meaning |
        |---|---|
        | 0 | The node stopped cleanly. |
        | 1 | The node failed while running, or `hokmd check` found a mistake. |
        | 64 | A flag or a variable is invalid. |
        | 69 | An address to listen on is in use or not local, the node's name is taken, its `state-dir` can't be used, or the cluster was recovered without it. |
        | 78 | The configuration file is invalid, or a key or token that it names. Without a stored copy of the cluster's configuration, this includes the certificate, the secrets, and the policy in mode `scaler`. The node also exits with 78 if its settings would lose stored rooms, or if the cluster runs an incompatible release. |
        | 130, 143 | A second signal ended the node at once: 130 for SIGINT, and 143 for SIGTERM. |

        """
}

extension Setting {
    fileprivate var scopeText: String {
        switch scope {
        case .cluster(let part): part.isOffered ? "cluster, or own" : "cluster"
        case .machine: "machine"
        case .inherited: "machine, inherited"
        case .inheritedOnThisMachine: "machine, inherited with `process`"
        case .assigned: "machine, set by the provisioner"
        }
    }
}
