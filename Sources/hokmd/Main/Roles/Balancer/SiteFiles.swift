import Gateway
import Gossip
import Logging
import Monitoring
import NIOCore
import NIOPosix

/// The operator's files that shape a gateway: the word filter, the keys for tokens and the brand.
struct SiteFiles: Sendable {
    let moderation: Moderation
    let site: WebSite
    /// Nil if the gateway checks no tokens.
    let keys: AuthKeys?
    private let words: WordFilterFile?
    private let brand: BrandFolder?
    private let alarms: AlarmBoard

    /// How often the files are read.
    private static let interval = Duration.seconds(2)

    init(_ settings: Settings, alarms: AlarmBoard, revocations: RevocationFollower, log: Logger)
        async throws
    {
        self.alarms = alarms
        moderation = Moderation(limits: settings.gatewayLimits)
        words = try settings.wordFilterPath.map { [moderation] in
            try WordFilterFile(path: $0, moderation: moderation, log: log)
        }
        keys =
            settings.checksTokens
            ? try await AuthKeys(settings, alarms: alarms, revocations: revocations, log: log) : nil
        site = settings.webSite
        brand = try settings.brandPath.map { [site] in
            try BrandFolder(path: $0, site: site, log: log)
        }
    }

    /// Follows the edits of the files, and lets the quotas of addresses expire.
    func startReloading(on loop: any EventLoop, timeScale: TimeScale) -> RepeatedTask {
        loop.scheduleRepeatedTask(initialDelay: .zero, delay: timeScale.amount(Self.interval)) {
            _ in
            moderation.expire(now: timeScale.instant(.now()))
            if let words { NIOThreadPool.singleton.submit { _ in words.reloadIfChanged() } }
            if let brand {
                NIOThreadPool.singleton.submit { _ in brand.reloadIfChanged(reportingTo: alarms) }
            }
            keys?.refresh()
        }
    }
}
