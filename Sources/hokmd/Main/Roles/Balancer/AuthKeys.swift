import Gateway
import Gossip
import Logging
import Monitoring
import NIOCore
import Synchronization

/// Keeps the keys for players' tokens up to date, from `auth-keys-file` and `auth-keys-url`. While the URL
/// fails, its last keys stay in use and the node has an alarm.
final class AuthKeys: Sendable {
    private struct Source {
        var keys = VerificationKeys()
        var problem: String?
    }

    private struct State {
        var file = VerificationKeys()
        var url = Source()
        var fetchedAt = ContinuousClock.now
        var hasWarned = false
    }

    let authenticator: Authenticator
    private let site: SiteOptions
    private let url: AuthKeysURL?
    private let timeScale: TimeScale
    private let alarms: AlarmBoard
    private let log: Logger
    private let state = Mutex(State())

    /// Room for about 500 keys with their certificates.
    static let bytesMax = 1 << 20
    /// A key that the provider has withdrawn is refused after this time.
    private static let fetchInterval = Duration.seconds(300)
    /// Any client can send a token with an unknown `kid`.
    private static let fetchIntervalMin = Duration.seconds(10)
    private static let audienceWarning =
        "without auth-audience, each token that has the claim aud is refused"

    init(_ settings: Settings, alarms: AlarmBoard, revocations: RevocationFollower, log: Logger)
        async throws(Failure)
    {
        site = settings.site
        url = AuthKeysURL(settings)
        timeScale = settings.timeScale
        self.alarms = alarms
        self.log = log
        var names = Authenticator.ClaimNames()
        names.user = site.authUserClaim?.text ?? names.user
        names.name = site.authNameClaim?.text ?? names.name
        authenticator = Authenticator(
            mode: site.auth, keys: VerificationKeys(), issuer: site.authIssuer?.text,
            audience: site.authAudience?.text, names: names,
            pictureOrigins: site.pictureOrigins.map(\.text))
        await revocations.attach(authenticator)
        try use(settings, event: "loaded")
        guard let stored = url?.storedKeys() else {
            await fetch()
            return
        }
        change { $0.url.keys = stored }
        log.info("auth keys loaded", metadata: ["keys": "\(stored.summary)"])
        Task { await fetch() }
    }

    /// Uses the content that `auth-keys-file` has in these settings.
    func use(_ settings: Settings, event: String) throws(Failure) {
        guard let bytes = settings.content(of: \.site.authKeysFile) else { return }
        let keys: VerificationKeys
        do { keys = try VerificationKeys(jwks: bytes) } catch {
            throw Failure(.badConfiguration, "auth-keys-file: \(error.reason)")
        }
        change { $0.file = keys }
        log.info("auth keys \(event)", metadata: ["keys": "\(keys.summary)"])
    }

    /// Finds options that may not work as intended. It reads the file, but sends no request.
    static func warnings(for settings: Settings) -> [CheckFinding] {
        guard settings.checksTokens else { return [] }
        var findings = [CheckFinding]()
        let bytes =
            settings.site.authKeysFile == nil ? nil : try? OptionFile.authKeys.load(settings).get()
        let keys = bytes.flatMap { try? VerificationKeys(jwks: $0) }
        let isPublic = settings.site.authKeysURL != nil || keys?.hasPublicKey == true
        if settings.site.authKeysURL != nil, settings.stateDirectory == nil {
            let text =
                "without a state-dir, a node that starts while auth-keys-url is down lacks its keys"
            findings.append(CheckFinding("auth keys", .warning, text))
        }
        guard isPublic, settings.site.authAudience == nil else { return findings }
        return findings + [CheckFinding("auth audience", .warning, audienceWarning)]
    }

    var metric: MetricFamily {
        let refusals = authenticator.refusals
        return MetricFamily(
            "hokmd_auth_refusals_total", .counter, "Players refused for their token, by reason.",
            by: "reason", AuthRefusal.allCases.map { ($0.rawValue, Double(refusals[$0] ?? 0)) })
    }

    /// Starts the request if it is due. Call it every few seconds.
    func refresh() {
        if site.authAudience == nil, authenticator.refusals[.audience] != nil,
            state.withLock({ !exchange(&$0.hasWarned, with: true) })
        {
            log.warning("\(Self.audienceWarning)")
        }
        guard url != nil else { return }
        let isDue = state.withLock { state in
            func hasWaited(_ time: Duration) -> Bool {
                state.fetchedAt + Duration(timeScale.amount(time)) <= .now
            }
            guard hasWaited(Self.fetchIntervalMin),
                authenticator.takeUnknownKey() || state.url.problem != nil
                    || hasWaited(Self.fetchInterval)
            else { return false }
            state.fetchedAt = .now
            return true
        }
        if isDue { Task { await fetch() } }
    }

    private func fetch() async {
        let former = state.withLock { $0.url }
        switch await url?.fetch() {
        case .success(let keys):
            let problem = keys.algorithms.isEmpty ? "auth-keys-url: \(keys.summary)" : nil
            change { $0.url = Source(keys: keys, problem: problem) }
            let contents = [former.keys, keys].map { ($0.algorithms + $0.ignored).sorted() }
            let isNews = contents[0] != contents[1] || former.problem != nil && problem == nil
            log.log(
                level: isNews ? .info : .debug, "auth keys fetched",
                metadata: ["keys": "\(keys.summary)"])
        case .failure(let failure):
            change { $0.url.problem = failure.reason }
            if former.problem == nil {
                log.error("auth keys refused", metadata: ["reason": "\(failure.reason)"])
            }
        case nil: break
        }
    }

    private func change(_ body: (inout State) -> Void) {
        state.withLock { state in
            body(&state)
            authenticator.keys = state.file.adding(state.url.keys)
            let problem = state.url.problem
            let hasKeys = !authenticator.keys.algorithms.isEmpty
            let hasFetched = !state.url.keys.algorithms.isEmpty
            let effect =
                hasFetched
                ? "The last valid content stays in use"
                : hasKeys
                    ? "Only the keys of auth-keys-file are in use" : "No token can be verified"
            let text = problem.map { "\(effect): \($0)." }
            alarms.post(.authKeysRefused, text)
            alarms.post(.authKeysMissing, site.auth == .required && !hasKeys ? text : nil)
        }
    }
}
