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
    /// Whether the set has a key with which its owner may also sign for other services.
    public private(set) var hasPublicKey = false
    /// The first algorithm of each key, in the order of the set.
    public private(set) var algorithms: [String] = []

    /// How many keys are tried for a token that `kid` does not decide. Enough for a rotation, and
    /// few enough that a forged token stays cheap.
    static let triesMax = 3

    package init() {}

    /// Parses a key set, a single key, or PEM. A weak or damaged key makes the whole set invalid.
    public init(jwks: [UInt8]) throws(Invalid) {
        let root: JSONValue
        let converted: JSONValue?
        converted = try PEMKeys.keySet(jwks)
        do throws(TextError) {
            root = if let converted { converted } else { try JSONValue(written: jwks) }
        } catch { throw Invalid(reason: error.sentence) }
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
            throw Invalid(
                reason: "no key is for signatures with HS256, HS512, EdDSA, ES256, RS256 or PS256")
        }
    }

    /// Returns false for a key of another purpose or algorithm.
    private mutating func add(_ entry: JSONValue, id: String?) throws(Invalid) -> Bool {
        guard let type = entry["kty"]?.string else { throw Invalid(reason: "it lacks kty") }
        let operations = entry["key_ops"]?.array ?? ["verify"]
        let all = SignatureAlgorithm.all(keyType: type, curve: entry["crv"]?.string)
        guard [nil, "sig"].contains(entry["use"]?.string),
            operations.contains("verify") || operations.contains("sign")
        else { return false }
        func member(_ name: String) throws(Invalid) -> [UInt8] {
            guard let bytes = entry[name]?.string.flatMap({ [UInt8](anyBase64: $0) }) else {
                throw Invalid(reason: "\(name) is missing or not base64url")
            }
            return bytes
        }
        var usable: [VerificationKey] = []
        for algorithm in all
        where entry["alg"]?.string.map({ SignatureAlgorithm(name: $0) == algorithm }) ?? true {
            // A secret may be too short for the second algorithm alone.
            do { usable.append(try VerificationKey(algorithm, member: member)) } catch {
                if algorithm == all.first { throw error }
            }
        }
        guard let first = usable.first else { return false }
        keys += usable.map { (id, $0) }
        algorithms.append(first.algorithm.rawValue)
        hasSecret = hasSecret || type == "oct" || entry["d"] != nil
        hasPublicKey = hasPublicKey || type != "oct"
        return true
    }

    /// The keys of both sets.
    package func adding(_ other: VerificationKeys) -> VerificationKeys {
        var both = self
        both.keys = keys + other.keys
        both.algorithms = algorithms + other.algorithms
        return both
    }

    func has(_ id: String) -> Bool { keys.contains { $0.id == id } }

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
