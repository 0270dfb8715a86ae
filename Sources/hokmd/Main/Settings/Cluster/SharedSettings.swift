import Core
import Glibc
import Gossip
import Monitoring
import Platform
import Text

/// The options that must agree in a cluster. An invitation brings them, and the nodes compare them.
struct SharedSettings: Sendable {
    /// The nodes on which an option has an effect.
    private enum Users {
        case servers, balancers, disks
    }

    let settings: Settings

    /// The positions are part of `ReportedMetrics.settings`. Add new options at the end.
    private static let compared: [(setting: Setting, users: Users)] = [
        (row(\.rooms.replicas), .servers), (row(\.rooms.durability), .servers),
        (row(\.rooms.botStrength), .servers),
        (row(\.rooms.botThinkTime.asSetting), .servers), (row(\.site.auth), .balancers),
        (row(\.site.authKeysFile), .balancers), (row(\.site.authKeysURL), .balancers),
        (row(\.site.authUserClaim), .balancers), (row(\.site.authNameClaim), .balancers),
        (row(\.site.authIssuer), .balancers), (row(\.site.authAudience), .balancers),
        (row(\.site.webhookURL), .disks), (row(\.site.webhookSecretFile), .disks),
        (row(\.site.webhookAuthorizationFile), .disks), (row(\.site.webhookEvents), .disks),
        (row(\.site.resultsSize), .disks), (row(\.site.embedOrigins), .balancers),
        (row(\.site.basePath), .balancers), (row(\.origins), .balancers),
        (row(\.wordFilter), .balancers), (row(\.site.brandFolder), .balancers),
        (row(\.site.storeURLFile), .disks),
    ]

    /// What an invitation of this release brings. Nodes may differ in the first three. The balancers' options
    /// come as `ClusterOptions`.
    static let sent =
        [row(\.cluster), row(\.dryRun), row(\.adminTokenFile)]
        + compared.filter { $0.users != .balancers }.map(\.setting)
    /// What a new node accepts from an invitation.
    static let brought = sent + compared.filter { $0.users == .balancers }.map(\.setting)

    /// With their encoding, the files fit into one frame of gossip.
    private static let filesBytesMax = GossipLimits.frameBytesMax * 2 / 3

    private static func row(_ path: PartialKeyPath<Settings>) -> Setting { Settings.row(path) }

    /// The options and files of an `InvitationGrant`. An option whose files are unreadable or too large is
    /// left out. This blocks.
    var forInvitation: (options: [String: String], files: [String: String]) {
        var options = [String: String]()
        var encoded = [String: String]()
        var space = Self.filesBytesMax
        for setting in Self.sent {
            let text = settings.text(of: setting)
            // The new node's own tokens must not be taken away.
            if text.isEmpty, setting.sets(\.adminTokenFile) { continue }
            if !text.isEmpty, setting.isPath {
                guard let files = settings.files(of: setting),
                    case let size = files.reduce(0, { $0 + $1.bytes.count }), size <= space
                else { continue }
                space -= size
                for (name, bytes) in files { encoded[name] = Base64URL.encode(bytes) }
            }
            options[setting.name] = text
        }
        return (options, encoded)
    }

    /// Whether an option that nodes compare or follow names a file, whose content may change.
    var hasFiles: Bool {
        (Self.compared.map(\.setting) + SharedGroup.all.flatMap(\.rows)).contains {
            $0.isPath && !settings.hasDefault($0)
        }
    }

    /// See `ReportedMetrics.settings`. Files count by their content, without white space. This blocks.
    var digests: [UInt32] {
        var digests = Self.compared.map { setting, users -> UInt32 in
            guard isAmong(users) else { return 0 }
            var bytes = Array(setting.texts(settings).sorted().joined(separator: ",").utf8)
            if setting.sets(\.site.storeURLFile) {
                // Nodes may reach one database by different URLs, and no digest of a password may leave them.
                bytes = [settings.hasDefault(setting) ? 0 : 1]
            } else if setting.isPath, !settings.hasDefault(setting) {
                guard let files = settings.files(of: setting) else { return 0 }
                bytes = files.flatMap { Array($0.name.utf8) + $0.bytes.filter { $0 > 0x20 } }
            }
            return UInt32(truncatingIfNeeded: ShortHash.number(of: bytes)) | 1
        }
        while digests.last == 0 { digests.removeLast() }
        return digests
    }

    /// Names the first option in which nodes differ, with all others that divide them alike.
    static func disagreement(among nodes: [(name: String, digests: [UInt32])]) -> AlarmCause? {
        let conflicts = compared.enumerated().compactMap { index, option -> (String, [[String]])? in
            let users = nodes.filter { index < $0.digests.count && $0.digests[index] != 0 }
            let groups = Dictionary(grouping: users) { $0.digests[index] }.values
                .map { $0.map(\.name).sorted() }.sorted { ($0.count, $0[0]) < ($1.count, $1[0]) }
            return groups.count > 1 ? (option.setting.name, groups) : nil
        }
        guard let groups = conflicts.first?.1 else { return nil }
        let options = conflicts.filter { $0.1 == groups }.map(\.0)
        let names = groups.map {
            $0.prefix(6).joined(separator: ", ") + ($0.count > 6 ? ", …" : "")
        }
        let others = conflicts.count - options.count
        return .advising(
            .settingsDiffer,
            "The nodes differ in \(options.joined(separator: ", ")): \(names.joined(separator: " against "))."
                + (others > 0
                    ? " They also differ in \(Quantities.counted(others, "other option"))." : ""),
            about: groups[0])
    }

    /// Launched servers and the further ones of a machine have a player port and a disk only for themselves.
    private func isAmong(_ users: Users) -> Bool {
        switch users {
        case .servers: settings.mode.hasRooms
        case .balancers: settings.playersAddress != nil && !settings.isFurther
        case .disks: settings.stateDirectory != nil && !settings.isFurther
        }
    }

}

extension Settings {
    static func row(_ path: PartialKeyPath<Settings>) -> Setting {
        guard let row = table.first(where: { $0.sets(path) }) else {
            preconditionFailure("every shared property has a row")
        }
        return row
    }

    /// Whether the node is launched, or a further server of its machine.
    var isFurther: Bool { isLaunched || MainNode.isBeside }

    /// The files that an option names. Each has the option's name, and in a folder also a slash and its own name.
    /// A pipe is not read, since that would empty it.
    func files(of setting: Setting) -> [(name: String, bytes: [UInt8])]? {
        let path = text(of: setting)
        func read(_ path: String) -> [UInt8]? {
            Self.isReadableFile(path) ? try? File.read(path, bytesMax: 1 << 20) : nil
        }
        guard setting.isFolder else { return read(path).map { [(setting.name, $0)] } }
        return (try? Folder.names(in: path))?.filter { !$0.hasPrefix(".") }.sorted().compactMap {
            name in
            read("\(path)/\(name)").map { ("\(setting.name)/\(name)", $0) }
        }
    }
}
