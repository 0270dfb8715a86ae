import FoundationEssentials
import Platform

/// Options of the player port that a balancer takes from its cluster, unless it sets one of them itself.
struct SharedGroup: Sendable {
    /// The balancers that follow a group. Launched ones follow all groups.
    private enum Followers {
        case all, launched
        /// All balancers, if the group has HTTPS. Other ports may be meant for only one machine, such as a proxy's.
        case withHTTPS
    }

    let rows: [Setting]
    private let followers: Followers

    static let ports = SharedGroup(
        .withHTTPS, \.players, \.redirect, \.tlsCertificate, \.tlsKey, \.playersTLS,
        \.gatewayLimits.proxies, \.gatewayLimits.proxyProtocol)

    static let all: [SharedGroup] =
        [
            ports,
            SharedGroup(
                .all, \.site.auth, \.site.authKeysFile, \.site.authKeysURL, \.site.authUserClaim,
                \.site.authNameClaim, \.site.authIssuer, \.site.authAudience),
        ]
        + [\.site.basePath, \.site.embedOrigins, \.origins, \.wordFilter, \.site.brandFolder]
        .map { SharedGroup(.all, $0) }
        + [
            \.gatewayLimits.connectionsMax, \.gatewayLimits.connectionsPerAddressMax,
            \.gatewayLimits.roomsPerAddressMax.quota, \.gatewayLimits.wrongCodesPerAddressMax.quota,
            \.gatewayLimits.holdTimeMax, \.drainSpread,
        ].map { SharedGroup(.launched, $0) }

    private init(_ followers: Followers, _ paths: PartialKeyPath<Settings>...) {
        rows = paths.map(Settings.row)
        self.followers = followers
    }

    /// The group's key in `ClusterOptions`.
    var name: String { rows[0].name }

    /// What these settings have for the group; nil if one of its files can't be read. This blocks.
    func content(of settings: Settings) -> ClusterOptions.Content? {
        var content = ClusterOptions.Content()
        for row in rows where !settings.hasDefault(row) {
            content.options[row.name] = row.isPath ? "" : settings.text(of: row)
            guard row.isPath else { continue }
            guard let files = settings.files(of: row) else { return nil }
            for (name, bytes) in files { content.files[name] = Data(bytes) }
        }
        return content
    }

    func follows(_ content: ClusterOptions.Content, in settings: Settings) -> Bool {
        guard !content.options.isEmpty, rows.allSatisfy(settings.hasDefault) else { return false }
        switch followers {
        case .all: return true
        case .launched: return settings.isLaunched
        case .withHTTPS:
            let signs = [\Settings.redirect, \.tlsCertificate].map(Settings.row)
            return settings.isLaunched || signs.contains { content.options[$0.name] != nil }
        }
    }

    /// The settings in force with the node's own options of this group; nil if they have these already.
    func unfollowed(in inForce: Settings, own: Settings) -> Settings? {
        guard rows.contains(where: { $0.texts(inForce) != $0.texts(own) }) else { return nil }
        var settings = inForce
        // Each row accepts the texts that it has made.
        for row in rows { try? row.apply(&settings, row.texts(own)) }
        return settings
    }

    /// Sets the group's options, and writes their files into `folder`. This blocks.
    func apply(_ content: ClusterOptions.Content, to settings: inout Settings, folder: String)
        throws
    {
        for row in rows {
            guard let text = content.options[row.name] else { continue }
            let path = "\(folder)/\(row.name)"
            try row.apply(&settings, row.isPath ? [path] : row.values(in: text))
            guard row.isPath else { continue }
            try Folder.make(row.isFolder ? path : folder)
            let files = content.files.filter { row.hasFile(named: $0.key) }
            for former in (try? Folder.names(in: path)) ?? []
            where files["\(row.name)/\(former)"] == nil {
                try FileManager.default.removeItem(atPath: "\(path)/\(former)")
            }
            for (name, data) in files { try AtomicFile.write(Array(data), to: "\(folder)/\(name)") }
        }
        // A host of the offering machine does not exist on another one.
        for address in [\Settings.players, \.redirect]
        where !MainNode.isBeside && content.options[Settings.row(address).name] != nil {
            settings[keyPath: address] = settings[keyPath: address].map {
                $0.isWildcard ? $0 : HostPort(host: "::", port: $0.port)
            }
        }
    }
}
