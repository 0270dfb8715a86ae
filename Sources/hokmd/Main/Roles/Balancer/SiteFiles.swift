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

    /// How often the files are read.
    private static let interval = Duration.seconds(2)

    init(_ settings: Settings, alarms: AlarmBoard, revocations: RevocationFollower, log: Logger)
        async throws
    {
        // The gateway that this one replaces may have had other files.
        for kind in [
            AlarmKind.wordFilterRefused, .brandRefused, .authKeysRefused, .authKeysMissing,
        ] {
            alarms.post(kind, nil)
        }
        let stateFolder = settings.stateDirectory?.text
        moderation = Moderation(limits: settings.gatewayLimits)
        words = settings.wordFilterPath.map { [moderation] in
            WordFilterFile(
                path: $0, stateFolder: stateFolder, moderation: moderation, alarms: alarms, log: log
            )
        }
        keys =
            settings.checksTokens
            ? try await AuthKeys(settings, alarms: alarms, revocations: revocations, log: log) : nil
        site = settings.webSite
        brand = settings.brandPath.map { [site] in
            BrandFolder(path: $0, stateFolder: stateFolder, site: site, alarms: alarms, log: log)
        }
    }

    /// Follows the edits of the files, and lets the quotas of addresses expire.
    func startReloading(on loop: any EventLoop, timeScale: TimeScale) -> RepeatedTask {
        loop.scheduleRepeatedTask(initialDelay: .zero, delay: timeScale.amount(Self.interval)) {
            _ in
            moderation.expire(now: timeScale.instant(.now()))
            if let words { NIOThreadPool.singleton.submit { _ in words.reloadIfChanged() } }
            if let brand { NIOThreadPool.singleton.submit { _ in brand.reloadIfChanged() } }
            keys?.refresh()
        }
    }
}
