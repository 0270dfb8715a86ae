internal import Core
internal import JSON
internal import Text

/// The keys of a JSON Web Key Set (RFC 7517) that can verify players' tokens.
public struct VerificationKeys: Sendable {
    /// Why a key set was refused. The reason contains no key material.
    public struct Invalid: Error, Equatable {
        public let reason: String
    }

    private var keys: [(id: String?, key: VerificationKey)] = []
    /// Names each key that is not used, with the reason.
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
    /// Keeps a log line short, however many keys a set has.
    private static let ignoredShownMax = 10

    package init() {}

    /// Parses a key set, a single key, or PEM. Keys of another purpose or algorithm are ignored.
    ///
    /// - Parameter isPublished: whether the set is a provider's, which anyone can read and the operator can't
    ///   edit. Its weak, damaged and secret keys are ignored too (RFC 7517, section 5). In the operator's own
    ///   set, a weak or damaged key makes the whole set invalid.
    public init(jwks: [UInt8], isPublished: Bool = false) throws(Invalid) {
        let root: JSONValue
        let converted = try PEMKeys.keySet(jwks)
        do throws(TextError) {
            root = if let converted { converted } else { try JSONValue(written: jwks) }
        } catch { throw Invalid(reason: error.sentence) }
        let listed = root["kty"] != nil ? [root] : root["keys"]?.array
        guard let entries = listed?.map(Self.normalized) else {
            throw Invalid(reason: #"this is no JWKS: it lacks the list "keys""#)
        }
        let exposed = Set(entries.filter(Self.isPrivate).compactMap(Self.publicNumber))
        for (index, entry) in entries.enumerated() {
            let id = entry["kid"]?.text
            let kid = id.map { " (kid \(JSONValue.string(String($0.prefix(64)))))" } ?? ""
            // A provider may list its keys in another order each time.
            let name = isPublished ? "a key\(kid)" : "key \(index + 1)\(kid)"
            let isExposed = Self.publicNumber(of: entry).map(exposed.contains) ?? false
            do throws(Invalid) {
                if isPublished, isExposed || entry["kty"] == "oct" {
                    throw Invalid(reason: "the set publishes its secret")
                }
                if try !add(entry, id: id) {
                    ignored.append("\(name) is of another kind, and ignored")
                }
            } catch {
                guard isPublished else { throw Invalid(reason: "\(name): \(error.reason)") }
                ignored.append("\(name) is ignored: \(error.reason)")
            }
        }
        // An invalid set leaves the previous one in use, which may have the exposed key.
        guard !keys.isEmpty || isPublished && !exposed.isEmpty else {
            throw Invalid(reason: summary)
        }
    }

    /// The algorithms, and the keys that are not used.
    public var summary: String {
        let usable =
            keys.isEmpty
            ? "no key is for signatures with HS256, HS512, EdDSA, ES256, RS256 or PS256"
            : algorithms.joined(separator: ", ")
        let hidden = ignored.count - Self.ignoredShownMax
        let rest = hidden > 0 ? ["\(hidden) more are ignored"] : []
        return ([usable] + ignored.prefix(Self.ignoredShownMax) + rest).joined(separator: "; ")
    }

    /// Drops empty members, which .NET and Go write for absent ones. A key that has only a certificate
    /// gets its numbers from that.
    private static func normalized(_ entry: JSONValue) -> JSONValue {
        let members = (entry.members ?? []).filter { ![.null, "", []].contains($0.value) }
        let certificate = entry["x5c"]?[0]?.string.flatMap { Base64.decodeAnyForm($0) }
        let certified = certificate.flatMap { PEMKeys.jwk(of: $0, label: "CERTIFICATE") }
        // Of two members with one name, the later one counts.
        return .object((certified?.members ?? []) + members)
    }

    /// Each of these members reveals a private key (RFC 7518, section 6.3.2).
    private static func isPrivate(_ entry: JSONValue) -> Bool {
        ["d", "p", "q", "dp", "dq"].contains { entry[$0] != nil }
    }

    /// The number that identifies a key pair, also if a set lists it twice.
    private static func publicNumber(of entry: JSONValue) -> ArraySlice<UInt8>? {
        let text = entry[entry["kty"] == "RSA" ? "n" : "x"]?.string
        return text.flatMap { Base64.decodeAnyForm($0) }?.drop { $0 == 0 }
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
            guard let bytes = entry[name]?.string.flatMap({ Base64.decodeAnyForm($0) }) else {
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
        hasSecret = hasSecret || type == "oct" || Self.isPrivate(entry)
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
