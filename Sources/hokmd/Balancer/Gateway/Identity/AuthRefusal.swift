/// Why a player's token was refused. No message contains a value from the token.
public enum AuthRefusal: String, Error, CaseIterable, Sendable {
    case missing = "required"
    case malformed
    case algorithm
    case unknownKey = "unknown_key"
    case signature
    case issuer
    case audience
    case noExpiry = "no_expiry"
    case expired
    case notYetValid = "not_yet_valid"
    case noSubject = "no_subject"
    case claims
    case revoked

    /// The `code` of the `error` message.
    public var code: String { "auth_\(rawValue)" }

    public var message: String {
        switch self {
        case .missing: "this server needs a token from its site in auth"
        case .malformed: "auth is not a signed JWT of at most \(Authenticator.tokenBytesMax) bytes"
        case .algorithm: "the token's alg is not the algorithm of its key"
        case .unknownKey: "the token's kid is missing, or names no key of this server"
        case .signature: "the token's signature is wrong"
        case .issuer: "the token's iss is not the issuer that this server accepts"
        case .audience: "the token's aud does not match this server's option auth-audience"
        case .noExpiry: "the token needs exp, in seconds since 1970"
        case .expired: "the token has expired"
        case .notYetValid: "the token's nbf is in the future"
        case .noSubject: "the token needs the user's ID, by default in sub, of 1 to 128 bytes"
        case .claims: "the token's nbf must be a number"
        case .revoked: "the site has removed this user, and the token has no later iat"
        }
    }
}

/// A refusal with the text for the site's developer.
public struct RefusedToken: Error {
    public let cause: AuthRefusal
    public let message: String

    init(_ cause: AuthRefusal, _ message: String? = nil) {
        self.cause = cause
        self.message = message ?? cause.message
    }
}
