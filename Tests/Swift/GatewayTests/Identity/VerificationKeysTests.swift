import Core
import JSON
import Testing

@testable import Gateway

@Suite struct VerificationKeysTests {
    private let fixture: TokenFixture

    init() throws { fixture = try TokenFixture() }

    private func reason(_ text: String) -> String? {
        #expect(throws: VerificationKeys.Invalid.self) {
            try VerificationKeys(jwks: Array(text.utf8))
        }?.reason
    }

    private func published(_ keys: [JSONValue]) throws -> VerificationKeys {
        let set: JSONValue = ["keys": .array(keys)]
        return try VerificationKeys(jwks: set.bytes, isPublished: true)
    }

    private func number(_ bytes: [UInt8]) -> JSONValue { .string(TokenFixture.encoded(bytes)) }

    @Test func `keys for other purposes are ignored and verify nothing`() throws {
        let others: [JSONValue] = [
            try fixture.key("RS256", ["use": "enc"]), try fixture.key("RS256", ["alg": "RS384"]),
            try fixture.key("RS256", ["key_ops": ["wrapKey"], "n": "AQAB"]),
            ["kty": "EC", "crv": "P-384"], ["kty": "OKP", "crv": "X25519"], ["kty": "AKP"],
        ]
        let own = try fixture.key("ES256", ["use": "sig", "alg": "ES256", "x5c": ["MIIC"]])
        let authenticator = try fixture.authenticator(others + [own])
        #expect(authenticator.keys.algorithms == ["ES256"])
        #expect(authenticator.keys.ignored.count == others.count)
        #expect(
            authenticator.keys.ignored.first
                == #"key 1 (kid "RS256") is of another kind, and ignored"#)
        #expect(authenticator.refusal(of: try fixture.token("ES256")) == nil)
        #expect(authenticator.refusal(of: try fixture.token("RS256")) == .unknownKey)
    }

    @Test func `a single key with a sign byte, padding and the standard alphabet is read`() throws {
        let text = try #require(try fixture.key("RS256")["n"]?.string)
        let modulus = TokenFixture.encoded(
            [0] + (try #require(Base64URL.decode(text))))
        let standard = modulus.replacing("-", with: "+").replacing("_", with: "/") + "="
        let key = try fixture.key("RS256", ["n": .string(standard), "kid": .none])
        let authenticator = Authenticator(
            mode: .required, keys: try VerificationKeys(jwks: key.bytes))
        #expect(authenticator.refusal(of: try fixture.token("RS256")) == nil)
    }

    @Test func `a weak or damaged key refuses the operator's set, and is skipped in a provider's`()
        throws
    {
        let ones = [UInt8](repeating: 255, count: 1_025)
        let cases: [(id: String, member: String, value: JSONValue?, reason: String)] = [
            ("HS256", "k", number(Array(ones[..<31])), "the secret has 31 bytes"),
            ("HS256", "k", "a password with spaces", "k is missing or not base64url"),
            ("RS256", "n", number([127] + ones[..<255]), "n has 2047 bits"),
            ("RS256", "n", number(ones), "n has 8200 bits"),
            ("RS256", "e", number([0, 1]), "n and e are no public key"),
            ("RS256", "e", "AA", "n and e are no public key"), ("RS256", "e", "", "e is missing"),
            ("ES256", "y", number([1]), "x and y are no point"),
            ("ES256", "y", .none, "y is missing"),
            ("EdDSA", "x", number([1] + Array(repeating: 0, count: 31)), "x is no public key"),
            ("EdDSA", "x", "AQAB", "x is no public key"), ("EdDSA", "kty", .none, "it lacks kty"),
        ]
        for (id, member, value, expected) in cases {
            let set =
                #"{"keys":[\#(try fixture.key(id)),\#(try fixture.key(id, [member: value]))]}"#
            let found = reason(set) ?? ""
            #expect(found.hasPrefix(#"key 2 (kid "\#(id)"): \#(expected)"#), "\(found)")
            let keys = try published([fixture.key(id, [member: value]), fixture.key("ES256")])
            #expect(keys.algorithms == ["ES256"] && keys.ignored.count == 1, "\(keys.summary)")
        }
    }

    @Test(arguments: [JSONValue.null, "", []])
    func `empty members count as absent`(empty: JSONValue) throws {
        var key = try fixture.key("RS256")
        for name in ["alg", "use", "key_ops", "kid", "crv", "d", "p", "k", "x", "oth", "x5c"] {
            key[name] = .some(empty)
        }
        let keys = try published([key])
        #expect(!keys.hasSecret)
        let authenticator = Authenticator(mode: .required, keys: keys)
        #expect(authenticator.refusal(of: try fixture.token("RS256")) == nil)
    }

    @Test(arguments: ["d", "p", "q", "dp", "dq"])
    func `a provider's secret verifies nothing, also if its key is listed again without it`(
        member: String
    ) throws {
        let exposed = try fixture.key("RS256", [member: "AQAB", "use": "enc"])
        let keys = try published(
            [exposed] + ["RS256", "HS256", "EdDSA"].map { try fixture.key($0) })
        #expect(keys.algorithms == ["EdDSA"] && !keys.hasSecret)
        // This set is valid, so that it replaces one with that key.
        #expect(try published([exposed]).algorithms.isEmpty)
        #expect(throws: VerificationKeys.Invalid.self) { try published([fixture.key("HS256")]) }
    }

    @Test func `a summary names ten of the skipped keys`() throws {
        let keys = try published(
            [fixture.key("EdDSA"), .null, "key"] + Array(repeating: 7, count: 98))
        let named = String(repeating: "; a key is ignored: it lacks kty", count: 10)
        #expect(keys.summary == "EdDSA\(named); 90 more are ignored")
    }

    @Test(arguments: [
        ("", "not JSON"), (#"{"keys":[{"kty":"oct""#, "not JSON"), ("{}", "this is no JWKS"),
        (#"{"keys":[]}"#, "no key is for signatures"),
        ("-----BEGIN PUBLIC KEY", "block 1 is no public key"),
    ])
    func `a file without keys is refused with its cause`(text: String, expected: String) {
        #expect(reason(text)?.hasPrefix(expected) == true)
    }

    @Test func `without kid only the first three keys are tried`() throws {
        let secrets = (1...4).map { [UInt8](repeating: $0, count: 32) }
        let authenticator = try fixture.authenticator(
            secrets.map { ["kty": "oct", "k": number($0), "kid": .int(Int64($0[0]))] })
        let refusals = secrets.map { authenticator.refusal(of: TokenFixture.signed(secret: $0)) }
        #expect(refusals == [nil, nil, nil, .unknownKey])
        let header = #"{"alg":"HS256","kid":"4"}"#
        #expect(
            authenticator.refusal(of: TokenFixture.signed(header: header, secret: secrets[3]))
                == nil)
        #expect(
            authenticator.refusal(of: TokenFixture.signed(header: header, secret: secrets[0]))
                == .signature)
    }

    @Test func `a set with a secret or a private key is marked`() throws {
        let keys = [
            try fixture.key("HS256"), try fixture.key("EdDSA", ["d": "AA"]),
            try fixture.key("EdDSA"),
        ]
        #expect(
            try keys.map { try VerificationKeys(jwks: $0.bytes).hasSecret } == [true, true, false])
    }
}
