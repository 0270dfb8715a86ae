internal import Core
package import JSON
public import PlayerProtocol
internal import Synchronization

/// Whether players need a token that the site signed.
public enum AuthMode: String, CaseIterable, Sendable {
    /// Tokens are ignored, and every player is a guest.
    case off
    /// A player without a token is a guest.
    case optional
    case required
}

/// The user whom a valid token names.
public struct TokenHolder: Sendable, Equatable {
    public var user: SignedUser
    /// The claim `name` as the site wrote it. It may be too long for a player's name.
    public var name: String?

    public init(user: SignedUser, name: String? = nil) {
        self.user = user
        self.name = name
    }
}

/// Verifies the JSON Web Tokens (RFC 7519) with which a site names its users. All event loops of a
/// gateway share one.
public final class Authenticator: Sendable {
    public static let off = Authenticator(mode: .off, keys: VerificationKeys())

    /// The claims that have a user's ID and name.
    public struct ClaimNames: Sendable {
        public var user = "sub"
        public var name = "name"

        public init() {}
    }

    /// Identity providers that list a user's groups or roles issue tokens of this size.
    public static let tokenBytesMax = 8_192
    private static let leewaySeconds = Double(SiteClock.leewaySeconds)
    /// A day. It covers a wrong time zone, and limits what one absurd `iat` does to later removals.
    private static let leadSecondsMax: UInt64 = 86_400
    /// The year 5138. A later `exp` is in milliseconds, and the token would never expire.
    static let secondsMax = 1e11

    public let mode: AuthMode
    private let issuer: String?
    private let audience: String?
    private let names: ClaimNames
    private let pictureOrigins: [String]
    private let revoked = Mutex(Revocations())
    /// The latest `iat` of all valid tokens, and whether one of them came before its `iat`.
    private let siteClock = Mutex<(latest: UInt64?, isAhead: Bool)>((nil, false))
    private let lacksKey = Atomic(false)
    private let currentKeys: Mutex<VerificationKeys>
    private let refused = Mutex<[AuthRefusal: UInt64]>([:])

    public init(
        mode: AuthMode, keys: VerificationKeys, issuer: String? = nil, audience: String? = nil,
        names: ClaimNames = ClaimNames(), pictureOrigins: [String] = []
    ) {
        self.pictureOrigins = pictureOrigins
        self.names = names
        self.mode = mode
        self.issuer = issuer
        self.audience = audience
        currentKeys = Mutex(keys)
    }

    public var keys: VerificationKeys {
        get { currentKeys.withLock { $0 } }
        set { currentKeys.withLock { $0 = newValue } }
    }

    package var revocations: Revocations {
        get { revoked.withLock { $0 } }
        set { revoked.withLock { $0 = newValue } }
    }

    /// The latest `iat` that a token which exists at `now` may have, as far as this node's tokens show
    /// the site's clock. Nil if none has had an `iat`.
    package func latestIssue(at now: UInt64) -> UInt64? {
        let (latest, isAhead) = siteClock.withLock { $0 }
        return latest.map { max($0, isAhead ? now + SiteClock.leewaySeconds : now) }
    }

    /// Whether a token has named an unknown key since the last call.
    package func takeUnknownKey() -> Bool { lacksKey.exchange(false, ordering: .relaxed) }

    /// How often `admit` has refused a player for each cause.
    public var refusals: [AuthRefusal: UInt64] { refused.withLock { $0 } }

    /// Applies the mode to the token of a player's request. Returns nil for a guest.
    public func admit(_ token: String?, unixSeconds: Int) throws(RefusedToken) -> TokenHolder? {
        guard mode == .required || mode == .optional && token != nil else { return nil }
        do throws(RefusedToken) {
            guard let token else { throw RefusedToken(.missing) }
            return try verify(token, unixSeconds: unixSeconds)
        } catch {
            refused.withLock { $0[error.cause, default: 0] += 1 }
            throw error
        }
    }

    public func verify(_ token: String, unixSeconds: Int) throws(RefusedToken) -> TokenHolder {
        let claims: JSONValue
        do { claims = try self.claims(of: token, now: Double(unixSeconds)) } catch {
            throw RefusedToken(error)
        }
        guard let id = claims[names.user]?.userID else { throw RefusedToken(.noSubject) }
        let holder: TokenHolder
        do { holder = try self.holder(id, claims, now: Double(unixSeconds)) } catch {
            throw RefusedToken(.claims, "the token's \(error.text)")
        }
        if let issuedAt = holder.user.issuedAt {
            let now = UInt64(clamping: unixSeconds)
            // After a restore, only the `iat` shows that an entry can't have been used before.
            guard holder.user.entry == nil || issuedAt <= now + SiteClock.leewaySeconds else {
                throw RefusedToken(
                    .notYetValid,
                    "the token has an entry, and its iat is in the future; check the site's clock")
            }
            siteClock.withLock { clock in
                clock.latest = max(clock.latest ?? 0, min(issuedAt, now + Self.leadSecondsMax))
                clock.isAhead = clock.isAhead || issuedAt > now
            }
        }
        guard !revoked.withLock({ $0.refuses(holder.user) }) else { throw RefusedToken(.revoked) }
        return holder
    }

    /// The claims are parsed only after the signature is verified.
    private func claims(of token: String, now: Double) throws(AuthRefusal) -> JSONValue {
        guard token.utf8.count <= Self.tokenBytesMax else { throw .malformed }
        let parts = Array(token.utf8).split(
            separator: UInt8(ascii: "."), maxSplits: 3, omittingEmptySubsequences: false)
        guard parts.count == 3, let signature = Base64URL.decode(parts[2]) else {
            throw .malformed
        }
        let header = try Self.object(parts[0])
        // `crit` names extensions that a verifier must understand (RFC 7515, section 4.1.11).
        guard header["crit"] == nil else { throw .malformed }
        guard let algorithm = header["alg"]?.string.flatMap(SignatureAlgorithm.init(name:)) else {
            throw .algorithm
        }
        let keys = keys
        let keyID = try Self.member(header["kid"], \.text, or: .malformed)
        if let keyID, !keys.has(keyID) { lacksKey.store(true, ordering: .relaxed) }
        try keys.verify(
            signature, of: Array(token.utf8.prefix(parts[1].endIndex)), algorithm: algorithm,
            keyID: keyID)
        let claims = try Self.object(parts[1])
        try check(claims, now: now)
        return claims
    }

    /// Checks whom the token is for, and when.
    private func check(_ claims: JSONValue, now: Double) throws(AuthRefusal) {
        if let issuer, claims["iss"]?.string != issuer { throw .issuer }
        // A token that names an audience is for no other service (RFC 7519, section 4.1.3).
        let named = try Self.member(claims["aud"]) { $0.array ?? [$0] }
        if audience != nil || named != nil {
            guard let audience, named?.contains(.string(audience)) == true else { throw .audience }
        }
        guard let expiry = claims["exp"]?.double, expiry < Self.secondsMax else { throw .noExpiry }
        guard now < expiry + Self.leewaySeconds else { throw .expired }
        let start = try Self.member(claims["nbf"], \.double, or: .claims)
        if let start, now < start - Self.leewaySeconds { throw .notYetValid }
    }

    private func holder(_ id: String, _ claims: JSONValue, now: Double) throws(SiteField.Fault)
        -> TokenHolder
    {
        let field = SiteField(path: "", value: claims, takesQuotedNumbers: true)
        var user = SignedUser(id: id)
        // An `iat` in milliseconds would be later than every revocation.
        user.issuedAt = claims["iat"]?.double.flatMap {
            (0..<Self.secondsMax).contains($0) ? UInt64($0) : nil
        }
        if !field["hokm"].value.isNull {
            let secondsLeft = (claims["exp"]?.double ?? now) + Self.leewaySeconds - now
            try PoolClaim.read(field["hokm"], into: &user, secondsLeft: Int(secondsLeft))
        }
        user.traits = try TraitClaims.read(field, pictureOrigins: pictureOrigins)
        return TokenHolder(user: user, name: try field[names.name].read("a text", \.string))
    }

    private static func object(_ part: ArraySlice<UInt8>) throws(AuthRefusal) -> JSONValue {
        guard let bytes = Base64URL.decode(part), let value = try? JSONValue.parse(bytes),
            value.kind == .object
        else { throw .malformed }
        return value
    }

    /// Converts an optional member. Null counts as absent, and a value of another form is refused.
    private static func member<Value>(
        _ value: JSONValue?, _ convert: (JSONValue) -> Value?, or refusal: AuthRefusal = .claims
    ) throws(AuthRefusal) -> Value? {
        guard let value, !value.isNull else { return nil }
        guard let converted = convert(value) else { throw refusal }
        return converted
    }
}

extension JSONValue {
    /// A string, or the digits of an integer: many sites number their users and keys.
    var text: String? { string ?? int.map(String.init) }

    /// The value as the ID of a user, a pool or a party.
    package var userID: String? {
        text.flatMap { (1...SignedUser.textBytesMax).contains($0.utf8.count) ? $0 : nil }
    }
}
