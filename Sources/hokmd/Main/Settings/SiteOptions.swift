import ClusterConfiguration
import Gateway
import StoreMessages
import URLs

/// The options that connect a node to a game site.
struct SiteOptions: Sendable {
    var auth = AuthMode.off
    var authKeysFile: FilePath?
    var authKeysURL: URLSetting?
    var authUserClaim: ClaimText?
    var authNameClaim: ClaimText?
    var authIssuer: ClaimText?
    var authAudience: ClaimText?
    var embedOrigins: [Origin] = []
    var pictureOrigins: [Origin] = []
    var basePath = BasePathSetting()
    var brandFolder: FolderPath?
    var webhookURL: URLSetting?
    var webhookSecretFile: FilePath?
    var webhookAuthorizationFile: FilePath?
    var webhookEvents: [WebhookEvent] = []
    var resultsSize = ByteSize(bytes: 1 << 30)
    var storeURLFile: FilePath?
}

extension Settings {
    static let siteTable: [Setting] = [
        Setting(
            "auth", \.site.auth, scope: .cluster(.players),
            "Whether players need a token that the site signed. `optional` also admits guests."),
        Setting(
            "auth-keys-file", optional: \.site.authKeysFile, absent: "none",
            scope: .cluster(.players),
            "The JWKS or PEM file with the keys that verify players' tokens."
        ),
        Setting(
            "auth-keys-url", optional: \.site.authKeysURL, absent: "none",
            scope: .cluster(.players),
            "The URL of a JWKS with further public keys. A node with a `state-dir` stores a copy, which it can use after a restart."
        ),
        Setting(
            "auth-user-claim", optional: \.site.authUserClaim, absent: "`sub`",
            scope: .cluster(.players),
            "The token's claim that contains the user's ID."),
        Setting(
            "auth-name-claim", optional: \.site.authNameClaim, absent: "`name`",
            scope: .cluster(.players),
            "The token's claim that contains the user's name."),
        Setting(
            "auth-issuer", optional: \.site.authIssuer, absent: "any", scope: .cluster(.players),
            "The `iss` that a token must have."),
        Setting(
            "auth-audience", optional: \.site.authAudience,
            absent: "none: a token with `aud` is refused", scope: .cluster(.players),
            "The `aud` that a token must have."),
        Setting(
            "embed-origin", list: \.site.embedOrigins, absent: "none", scope: .cluster(.players),
            "An origin whose pages may show the game in a frame."),
        Setting(
            "picture-origin", list: \.site.pictureOrigins, absent: "none",
            scope: .cluster(.players),
            "An origin from which the page may load the pictures of users."),
        Setting(
            "base-path", \.site.basePath, scope: .cluster(.players),
            "The path below which the player port serves everything."),
        Setting(
            "brand-dir", optional: \.site.brandFolder, absent: "none", scope: .cluster(.players),
            "A folder with the page's title, logo, colours, card back and texts."),
        Setting(
            "webhook-url", optional: \.site.webhookURL, absent: "none", scope: .cluster(.results),
            "The URL to which nodes with a `state-dir` post each match's result."),
        Setting(
            "webhook-secret-file", optional: \.site.webhookSecretFile, absent: "none",
            scope: .cluster(.results),
            "The file with the `whsec_…` secrets that sign webhooks, one per line. It needs the same permissions as `key-file`."
        ),
        Setting(
            "webhook-authorization-file", optional: \.site.webhookAuthorizationFile, absent: "none",
            scope: .cluster(.results),
            "The file with the value of the webhooks' `Authorization` header. It needs the same permissions as `key-file`."
        ),
        Setting(
            "webhook-events", list: \.site.webhookEvents, absent: "only `match.ended`",
            scope: .cluster(.results), "The events to post to `webhook-url` besides `match.ended`."),
        Setting(
            "results-size", \.site.resultsSize,
            in: ByteSize(bytes: 1 << 20)...ByteSize(bytes: 1 << 40),
            scope: .cluster(.results),
            "The maximum disk space for results, in `state-dir` or in PostgreSQL."),
        Setting(
            "store-url-file", optional: \.site.storeURLFile, absent: "the built-in store",
            scope: .cluster(.database),
            "The file with the libpq URL of a PostgreSQL database that stores the rooms, orders and results. The file needs the same permissions as `key-file`. `hokmd store import` moves existing data."
        ),
    ]

    /// Refuses options that would have no effect without another one.
    func checkSite() throws(SettingsError) {
        let isAuthOn = site.auth != .off
        let hasURL = site.webhookURL != nil
        let turnOn = "auth is off: set auth to optional or required"
        let noURL = "webhook-url is not: set it too"
        let conflicts: [(applies: Bool, message: String)] = [
            (
                isAuthOn && site.authKeysFile == nil && site.authKeysURL == nil,
                "auth is \(site.auth.text), but no key could verify a token: set auth-keys-file"
            ),
            (!isAuthOn && site.authKeysFile != nil, "auth-keys-file is set, but \(turnOn)"),
            (!isAuthOn && site.authKeysURL != nil, "auth-keys-url is set, but \(turnOn)"),
            (!isAuthOn && site.authUserClaim != nil, "auth-user-claim is set, but \(turnOn)"),
            (!isAuthOn && site.authNameClaim != nil, "auth-name-claim is set, but \(turnOn)"),
            (!isAuthOn && site.authIssuer != nil, "auth-issuer is set, but \(turnOn)"),
            (!isAuthOn && site.authAudience != nil, "auth-audience is set, but \(turnOn)"),
            (
                hasURL && site.webhookSecretFile == nil,
                "webhook-url is set, but no secret could sign the requests: set webhook-secret-file"
            ),
            (!hasURL && site.webhookSecretFile != nil, "webhook-secret-file is set, but \(noURL)"),
            (
                !hasURL && site.webhookAuthorizationFile != nil,
                "webhook-authorization-file is set, but \(noURL)"
            ),
            (!hasURL && !site.webhookEvents.isEmpty, "webhook-events is set, but \(noURL)"),
            (
                hasURL && stateDirectory == nil && join.isEmpty,
                "webhook-url is set, but no disk could store the results: set state-dir"
            ),
            (
                site.storeURLFile != nil && stateDirectory == nil && join.isEmpty,
                "store-url-file is set, but each start would found another cluster: set state-dir"
            ),
            (
                hasURL && rooms.durability == .off,
                "webhook-url is set, but durability is off, so no disk would store the results"
            ),
        ]
        if let conflict = conflicts.first(where: \.applies) { throw .flag(conflict.message) }
    }
}

extension AuthMode: SettingValue {
    init(text: String) throws(InvalidValue) {
        // Tools that read YAML 1.1 write `off` back as `false`.
        let word = text.lowercased()
        guard let mode = word == "false" ? .off : Self(rawValue: word) else {
            throw InvalidValue(text, expected: "one of \(Self.placeholder)")
        }
        self = mode
    }
}

/// The name of a claim of a token, or the value that it must have.
struct ClaimText: SettingValue, Equatable {
    static let placeholder = "TEXT"
    let text: String

    init(text: String) throws(InvalidValue) {
        guard !text.isEmpty else { throw InvalidValue(text, expected: "a text") }
        self.text = text
    }
}

/// The path below which the player port serves everything.
struct BasePathSetting: SettingValue, Equatable {
    static let placeholder = "PATH"
    /// Empty for the root; otherwise with a slash at the start and none at the end.
    private(set) var prefix = ""

    init() {}

    /// The characters are limited so that the path needs no escaping in a URL, a header or a page.
    init(text: String) throws(InvalidValue) {
        let segments = text.split(separator: "/")
        guard text.hasPrefix("/"), text.utf8.count <= 200,
            segments.allSatisfy({ $0.utf8.allSatisfy(HostPort.isNameByte) }),
            !segments.contains("."), !segments.contains("..")
        else {
            throw InvalidValue(
                text, expected: "a path of letters, digits, '.', '_' and '-', as in /games/hokm,")
        }
        prefix = segments.map { "/\($0)" }.joined()
    }

    var text: String { prefix.isEmpty ? "/" : prefix }
}

/// An absolute `http` or `https` URL. Errors don't quote it, because it may contain a secret.
struct URLSetting: SettingValue, Equatable {
    static let placeholder = "URL"
    let origin: WebOrigin
    /// The path and the query, beginning with a slash.
    let target: String

    init(text: String) throws(InvalidValue) {
        let url = URLParts(text)
        guard url?.hasUser != true else {
            throw InvalidValue("a URL with a user or password is not supported")
        }
        guard let url, let origin = WebOrigin("\(url.scheme)://\(url.authority)"), origin.port > 0,
            url.target.utf8.allSatisfy({ $0 < 0x7F })
        else { throw InvalidValue("expected a URL such as https://example.org/hooks/hokm") }
        self.origin = origin
        target = url.target
    }

    var text: String { "\(origin)\(target)" }
}

extension WebhookEvent: SettingValue {}

/// A number of bytes with its unit, as in `512MiB` or `2 GB`.
struct ByteSize: SettingValue, Comparable {
    static let placeholder = "SIZE"
    let bytes: Int

    private static let units: [(name: String, bytes: Int)] = [
        ("TiB", 1 << 40), ("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10),
        ("TB", 1_000_000_000_000), ("GB", 1_000_000_000), ("MB", 1_000_000), ("kB", 1_000),
        ("B", 1),
    ]

    init(bytes: Int) { self.bytes = bytes }

    init(text: String) throws(InvalidValue) {
        let number = text.prefix { "0123456789.".contains($0) }
        let name = text[number.endIndex...].drop { $0 == " " }.lowercased()
        guard let count = Double(number),
            let unit = Self.units.first(where: { $0.name.lowercased() == name }),
            let bytes = Int(exactly: (count * Double(unit.bytes)).rounded())
        else { throw InvalidValue(text, expected: "a size, as in 512MiB or 2GiB,") }
        self.bytes = bytes
    }

    var text: String {
        let unit = Self.units.first { bytes >= $0.bytes && bytes.isMultiple(of: $0.bytes) }
        return unit.map { "\(bytes / $0.bytes)\($0.name)" } ?? "0B"
    }

    static func < (left: Self, right: Self) -> Bool { left.bytes < right.bytes }
}
