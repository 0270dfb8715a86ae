internal import JSON

/// The cloud-init file with which a new machine installs the package and joins the cluster.
///
/// The machine and its provider can read it. So it has only an invitation, and never the cluster's key.
struct CloudInit {
    let request: LaunchRequest
    let invitation: LaunchRequest.Invitation
    /// See `ProvisionerPlan.Script.package`.
    let package: String?

    static let versionMark = "{version}"

    /// JSON is YAML too.
    var text: String {
        // systemd would expand the percent signs of encoded values.
        let variables = request.optionAssignments.map {
            "Environment=\($0.replacing("%", with: "%%"))\n"
        }
        let file: JSONValue = [
            "hostname": .string(request.instance.name),
            "write_files": [
                [
                    "path": "/etc/systemd/system/hokmd.service.d/launched.conf",
                    "content": .string("[Service]\n" + variables.joined()),
                ]
            ],
            "runcmd": .array(
                [installation, "systemctl daemon-reload", joining].map(JSONValue.string)),
        ]
        return "#cloud-config\n\(file)\n"
    }

    /// It repeats its steps, because the network may be late, and another program may have apt's lock.
    private var installation: String {
        let version = request.version ?? invitation.version
        var isInstalled = "command -v hokmd"
        var steps = ["apt-get update"]
        var source = "hokmd"
        if let package {
            if package.contains(Self.versionMark) {
                isInstalled =
                    "[ \"$(dpkg-query -Wf '${Version}' hokmd)\" = \(Self.quoted(version)) ]"
            }
            source = "/run/hokmd.deb"
            let url = Self.quoted(package.replacing(Self.versionMark, with: version))
            steps.append("/usr/lib/apt/apt-helper download-file \(url) \(source)")
        }
        steps.append(
            "DEBIAN_FRONTEND=noninteractive apt-get install -y --allow-downgrades --no-install-recommends \(source)"
        )
        return "until \(isInstalled); do \(steps.joined(separator: " && ")) && break; sleep 5; done"
    }

    /// Only the acting scaler answers, and that may change meanwhile.
    private var joining: String {
        let instance = request.instance
        let join =
            "hokmd join \"$scaler\" \(invitation.secret) --name \(instance) --mode \(instance.mode)"
        let scalers = invitation.scalers.map(Self.quoted).joined(separator: " ")
        return "while :; do for scaler in \(scalers); do \(join); "
            + "[ ! -e /var/lib/hokmd/cluster.key ] || break 2; done; sleep 2; done"
    }

    private static func quoted(_ word: String) -> String {
        "'\(word.replacing("'", with: "'\\''"))'"
    }
}
