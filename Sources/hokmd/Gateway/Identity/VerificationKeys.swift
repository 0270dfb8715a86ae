internal import JSON
internal import Text

/// The keys of a JSON Web Key Set (RFC 7517) that can verify players' tokens.
public struct VerificationKeys: Sendable {
    /// Why a key set was refused. The reason contains no key material.
    public struct Invalid: Error, Equatable {
        public let reason: String
    }

    private var keys: [(id: String?, key: VerificationKey)] = []
    /// Names the keys for another purpose or algorithm, which an identity provider's set has.
    public private(set) var ignored: [String] = []
    /// Whether a reader of the set could sign tokens.
    public private(set) var hasSecret = false

    /// How many keys are tried for a token that `kid` does not decide. Enough for a rotation, and
    /// few enough that a forged token stays cheap.
    static let triesMax = 3

    init() {}

    /// Parses a key set, or a single key. A weak or damaged key makes the whole set invalid.
    public init(jwks: [UInt8]) throws(Invalid) {
        let root: JSONValue
        do throws(TextError) {
            root = try JSONValue(written: jwks)
        } catch {
            let isPEM = jwks.starts(with: "-----BEGIN".utf8)
            throw Invalid(reason: isPEM ? "this is PEM; convert it to a JWKS" : error.sentence)
        }
        guard let entries = root["kty"] != nil ? [root] : root["keys"]?.array else {
            throw Invalid(reason: #"this is no JWKS: it lacks the list "keys""#)
        }
        for (index, entry) in entries.enumerated() {
            let id = entry["kid"]?.text
            let kid = id.map { " (kid \(JSONValue.string(String($0.prefix(64)))))" } ?? ""
            let name = "key \(index + 1)\(kid)"
            do throws(Invalid) {
                if try !add(entry, id: id) { ignored.append(name) }
            } catch { throw Invalid(reason: "\(name): \(error.reason)") }
        }
        guard !keys.isEmpty else {
            throw Invalid(reason: "no key is for signatures with HS256, EdDSA, ES256 or RS256")
        }
    }

    /// Returns false for a key of another purpose or algorithm.
    private mutating func add(_ entry: JSONValue, id: String?) throws(Invalid) -> Bool {
        guard let type = entry["kty"]?.string else { throw Invalid(reason: "it lacks kty") }
        let operations = entry["key_ops"]?.array ?? ["verify"]
        guard let algorithm = SignatureAlgorithm(keyType: type, curve: entry["crv"]?.string),
            entry["alg"]?.string.map({ SignatureAlgorithm(name: $0) == algorithm }) ?? true,
            entry["use"]?.string ?? "sig" == "sig",
            operations.contains("verify") || operations.contains("sign")
        else { return false }
        let key = try VerificationKey(algorithm) { name throws(Invalid) in
            // Some tools write keys in the standard alphabet, or with padding.
            let text = entry[name]?.string?.utf8.filter { $0 != UInt8(ascii: "=") }.map {
                $0 == UInt8(ascii: "+")
                    ? UInt8(ascii: "-") : $0 == UInt8(ascii: "/") ? UInt8(ascii: "_") : $0
            }
            guard let text, let bytes = [UInt8](base64URL: text[...]) else {
                throw Invalid(reason: "\(name) is missing or not base64url")
            }
            return bytes
        }
        keys.append((id, key))
        hasSecret = hasSecret || algorithm == .hs256 || entry["d"] != nil
        return true
    }

    /// The algorithm of each key, in the order of the set.
    public var algorithms: [String] { keys.map(\.key.algorithm.rawValue) }

    /// The token's header only selects among the keys. It never changes how a key is used, so a
    /// public key can't serve as an HMAC secret (RFC 8725, section 2.1).
    func verify(
        _ signature: [UInt8], of message: [UInt8], algorithm: SignatureAlgorithm, keyID: String?
    ) throws(AuthRefusal) {
        var named = keyID == nil ? keys : keys.filter { $0.id == keyID }
        if named.isEmpty { named = keys.filter { $0.id == nil } }
        guard !named.isEmpty else { throw .unknownKey }
        let fitting = named.filter { $0.key.algorithm == algorithm }
        guard !fitting.isEmpty else { throw .algorithm }
        if fitting.prefix(Self.triesMax).contains(where: { $0.key.accepts(signature, of: message) })
        {
            return
        }
        throw fitting.count > Self.triesMax ? .unknownKey : .signature
    }
}
