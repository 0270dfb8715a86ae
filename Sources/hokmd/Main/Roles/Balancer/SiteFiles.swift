import Gateway
import Gossip
import Logging
import Monitoring
import NIOCore

/// The contents that shape a gateway: the word filter, the keys for tokens and the brand.
struct SiteFiles: Sendable {
    let moderation: Moderation
    let site: WebSite
    /// Nil if the gateway checks no tokens.
    let keys: AuthKeys?
    private let log: Logger

    /// How often quotas expire, and the keys at a URL are looked after.
    private static let interval = Duration.seconds(2)

    init(_ settings: Settings, alarms: AlarmBoard, revocations: RevocationFollower, log: Logger)
        async throws
    {
        self.log = log
        // The gateway that this one replaces may have had another URL.
        for kind in [AlarmKind.authKeysRefused, .authKeysMissing] { alarms.post(kind, nil) }
        moderation = Moderation(limits: settings.gatewayLimits)
        keys =
            settings.checksTokens
            ? try await AuthKeys(settings, alarms: alarms, revocations: revocations, log: log) : nil
        site = settings.webSite
        try useWords(of: settings, event: "loaded")
        try useBrand(of: settings)
    }

    /// Takes the contents that have changed. The options must be the same.
    func use(_ new: Settings, after former: Settings) throws {
        func hasChanged(_ path: PartialKeyPath<Settings>) -> Bool {
            new.content(of: path) != former.content(of: path)
        }
        if hasChanged(\.site.authKeysFile) { try keys?.use(new, event: "reloaded") }
        if hasChanged(\.wordFilter) { try useWords(of: new, event: "reloaded") }
        guard hasChanged(\.site.brandFolder) else { return }
        try useBrand(of: new)
        log.notice("brand reloaded")
    }

    private func useWords(of settings: Settings, event: String) throws {
        guard let list = settings.content(of: \.wordFilter) else { return }
        moderation.filter = try WordFilter(list: String(decoding: list, as: UTF8.self))
        log.notice("word filter \(event)", metadata: ["entries": "\(moderation.filter.count)"])
    }

    private func useBrand(of settings: Settings) throws {
        guard let bytes = settings.content(of: \.site.brandFolder) else { return }
        let name = Settings.clusterFile(OptionFile.brand.row)
        site.apply(try BrandFiles(PackedFiles(bytes).files, folder: name).brand())
    }

    func startRefreshing(on loop: any EventLoop, timeScale: TimeScale) -> RepeatedTask {
        loop.scheduleRepeatedTask(initialDelay: .zero, delay: timeScale.amount(Self.interval)) {
            _ in
            moderation.expire(now: timeScale.instant(.now()))
            keys?.refresh()
        }
    }
}
