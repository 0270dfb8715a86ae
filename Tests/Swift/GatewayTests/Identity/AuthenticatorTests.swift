import COpenSSL
import Core
import JSON
import PlayerProtocol
import Testing

@testable import Gateway

@Suite struct AuthenticatorTests {
    private let fixture: TokenFixture
    private let authenticator: Authenticator

    init() throws {
        fixture = try TokenFixture()
        authenticator = try fixture.authenticator()
    }

    private func user(_ claims: String) throws -> SignedUser {
        try authenticator.verify(TokenFixture.signed(claims), unixSeconds: TokenFixture.now).user
    }

    @Test(arguments: [
        "HS256", "EdDSA", "ES256", "RS256", "ES256, r begins with a zero",
        "ES256, s begins with a zero",
    ])
    func `a token from PyJWT names its user`(name: String) throws {
        let holder = try authenticator.verify(fixture.token(name), unixSeconds: TokenFixture.now)
        #expect(holder.user == SignedUser(id: "u1", pool: "gold", party: "p1", rating: 1_500))
        #expect(holder.name == "مینا")
    }

    @Test(arguments: ["HS256", "EdDSA", "ES256", "RS256"])
    func `a token that is changed or cut anywhere is refused`(name: String) throws {
        let token = Array(try fixture.token(name))
        for index in token.indices {
            var changed = token
            changed[index] = token[index] == "A" ? "B" : "A"
            #expect(authenticator.refusal(of: String(changed)) != nil, "changed at \(index)")
            #expect(authenticator.refusal(of: String(token[..<index])) != nil, "cut at \(index)")
        }
        #expect(ERR_peek_error() == 0, "the next TLS call of this thread would fail")
    }

    @Test(arguments: [("EdDSA", 64), ("ES256", 64), ("RS256", 256), ("HS256", 0)])
    func `a signature of zeros is wrong`(name: String, count: Int) throws {
        let message = try fixture.token(name).split(separator: ".")[..<2].joined(separator: ".")
        let zeros = TokenFixture.encoded(repeatElement(0, count: count))
        #expect(authenticator.refusal(of: "\(message).\(zeros)") == .signature)
    }

    @Test(arguments: [
        (#"{"alg":"none"}"#, AuthRefusal.algorithm), (#"{"alg":"hs256"}"#, .algorithm),
        (#"{"alg":"HS512"}"#, .algorithm), ("{}", .algorithm),
        (#"{"alg":"HS256","kid":"RS256"}"#, .algorithm),
        (#"{"alg":"HS256","kid":"other"}"#, .unknownKey),
        (#"{"alg":"HS256","kid":{}}"#, .malformed),
        (#"{"alg":"HS256","crit":["b64"]}"#, .malformed), ("[]", .malformed), ("", .malformed),
    ])
    func `a bad header is refused with its cause`(header: String, cause: AuthRefusal) {
        #expect(authenticator.refusal(of: TokenFixture.signed(header: header)) == cause)
    }

    @Test func `a public key is no secret for HS256`() throws {
        let key = try fixture.key("EdDSA")
        let text = try #require(key["x"]?.string)
        let secret = try #require(Base64URL.decode(text))
        #expect(
            try fixture.authenticator([key]).refusal(of: TokenFixture.signed(secret: secret))
                == .algorithm)
    }

    @Test func `only three parts of base64url within the limit are a token`() {
        let good = TokenFixture.signed()
        let long = #"{"sub":"u","exp":2e9,"x":"\#(String(repeating: "x", count: 6_200))"}"#
        let bad = ["", "..", "\(good).", "\(good)=", "\(good)é", "Bearer \(good)", "\(good)\n"]
        for token in bad + [TokenFixture.signed(long)] {
            #expect(authenticator.refusal(of: token) == .malformed, "\(token)")
        }
    }

    @Test(arguments: [
        (#"{"sub":"u","exp":1799999941}"#, AuthRefusal?.none),
        (#"{"sub":"u","exp":1799999940}"#, .expired),
        (#"{"sub":"u","exp":2e9,"nbf":1800000060}"#, nil),
        (#"{"sub":"u","exp":2e9,"nbf":1800000060.5}"#, .notYetValid),
        (#"{"sub":"u"}"#, .noExpiry), (#"{"sub":"u","exp":"2000000000"}"#, .noExpiry),
        (#"{"sub":"u","exp":1800000000000}"#, .noExpiry),
        (#"{"exp":2e9}"#, .noSubject), (#"{"sub":"","exp":2e9}"#, .noSubject),
        (#"{"sub":"\#(String(repeating: "é", count: 64))","exp":2e9}"#, nil),
        (#"{"sub":"\#(String(repeating: "é", count: 64))x","exp":2e9}"#, .noSubject),
        (#"{"sub":"u","exp":2e9,"nbf":"now"}"#, .claims),
        (#"{"sub":"u","exp":2e9,"name":7}"#, .claims),
        (#"{"sub":"u","exp":2e9,"hokm":"gold"}"#, .claims),
        (#"{"sub":"u","exp":2e9,"hokm":{"pool":true}}"#, .claims),
        (#"{"sub":"u","exp":2e9,"hokm":{"rating":1e300}}"#, .claims),
        (#"{"sub":"u","exp":2e9,"name":null,"nbf":null,"hokm":null}"#, nil),
        (#"{"sub":"u","exp":2e9,"hokm":{"rating":"1500.00","options":[]}}"#, nil),
        (#"{"sub":"u","exp":2e9,"hokm":{"rating":"high"}}"#, .claims),
        (#"{"sub":"u","exp":2e9,"hokm":{"options":{"targte":3}}}"#, .claims),
        (#"{"sub":"u","exp":2e9,"hokm":{"on_absence":"wait"}}"#, .claims),
        (#"{"sub":"u","exp":2e9,"x":"\#(String(repeating: "x", count: 6_000))"}"#, nil),
        (#"{"sub":"u","exp":2e9,"hokm":{"avoid":null}}"#, nil),
        (#"{"sub":"u","exp":2e9,"hokm":{"avoid":\#(Array(1...100))}}"#, nil),
        (#"{"sub":"u","exp":2e9,"hokm":{"avoid":\#(Array(1...101))}}"#, .claims),
        (#"{"sub":"u","exp":2e9,"hokm":{"avoid":"a"}}"#, .claims),
        (#"{"sub":"u","exp":2e9,"hokm":{"avoid":["a",""]}}"#, .claims),
        (#"{"sub":"u","exp":2e9,"hokm":{"avoid":[null]}}"#, .claims),
        ("[]", .malformed),
    ])
    func `claims are checked with a minute for clocks`(claims: String, cause: AuthRefusal?) {
        #expect(authenticator.refusal(of: TokenFixture.signed(claims)) == cause)
    }

    @Test func `claims are read as sites write them`() throws {
        #expect(
            try user(#"{"sub":42,"exp":2e9,"hokm":{"party":7,"rating":1499.6}}"#)
                == SignedUser(id: "42", pool: "", party: "7", rating: 1_500))
        #expect(try !user(#"{"sub":"u","exp":2e9}"#).hasPreferences)
        #expect(try user(#"{"sub":"u","exp":2e9,"hokm":[]}"#).hasPreferences)
        #expect(try user(#"{"sub":"u","exp":2e9,"hokm":{"pool":"","party":""}}"#).party == nil)
    }

    @Test(arguments: [
        (#"{"on_absense":"forfeit"}"#, "hokm.on_absense is unknown"),
        (#"{"options":{"targte":3}}"#, "hokm.options.targte is unknown"),
        (#"{"time_bank":1}"#, "hokm.time_bank must be a time from 5s"),
        (#"{"entry":"a/b"}"#, "hokm.entry must be 1 to 64 letters"),
        (#"{"entry":"a"}"#, "hokm.entry needs an exp of less than 7 days"),
    ])
    func `a wrong member of hokm is refused by its name`(hokm: String, text: String) {
        let refusal = #expect(throws: RefusedToken.self) {
            try user(#"{"sub":"u","exp":2e9,"hokm":\#(hokm)}"#)
        }
        #expect(refusal?.message.contains(text) == true)
    }

    @Test func `an entry and the terms reach a server, unless it is too old for them`() throws {
        let hokm = #"{"entry":17,"time_bank":"2m","stake":"50 coins","chat":false}"#
        let user = try user(#"{"sub":"u","exp":\#(TokenFixture.now + 100),"hokm":\#(hokm)}"#)
        #expect(user.entry == PoolEntry(id: "17", secondsLeft: 160))
        let terms = user.poolSettings.terms
        #expect(terms.timeBank == .seconds(120) && terms.stake == "50 coins" && !terms.allowsChat)
        var writer = WireWriter()
        user.encode(into: &writer)
        let bytes = writer.bytes
        var reader = WireReader(bytes.span.bytes)
        #expect(try SignedUser(from: &reader) == user)
    }

    @Test func `an entry is refused if its iat is more than a minute ahead`() throws {
        func entry(ahead: Int) throws -> PoolEntry? {
            let times = #""iat":\#(TokenFixture.now + ahead),"exp":\#(TokenFixture.now + 900)"#
            return try user(#"{"sub":"u",\#(times),"hokm":{"entry":"a"}}"#).entry
        }
        #expect(try entry(ahead: 60) != nil)
        let refusal = #expect(throws: RefusedToken.self) { try entry(ahead: 61) }
        #expect(refusal?.cause == .notYetValid)
    }

    @Test(arguments: [
        ("https://cdn.example/a/b.png?c", true), ("HTTPS://CDN.example:443/a", true),
        ("https://cdn.example.evil.test/a", false), ("https://cdn.example@evil.test/a", false),
        ("https://evil.test\\\\@cdn.example/a", false), ("http://cdn.example/a", false),
        ("//cdn.example/a", false), ("data:image/png,a", false),
    ])
    func `a picture counts only at an allowed origin`(url: String, isShown: Bool) throws {
        let token = TokenFixture.signed(#"{"sub":"u","exp":2e9,"picture":"\#(url)"}"#)
        let allowing = Authenticator(
            mode: .required, keys: authenticator.keys, pictureOrigins: ["https://cdn.example"])
        let user = try allowing.verify(token, unixSeconds: TokenFixture.now).user
        #expect((user.traits.picture != nil) == isShown)
        #expect(
            try authenticator.verify(token, unixSeconds: TokenFixture.now).user == user.untagged)
    }

    @Test func `a label that can't be shown keeps no user out, and a wrong mute does`() throws {
        #expect(try user(#"{"sub":"u","exp":2e9,"label":1480}"#).traits.label == "1480")
        #expect(
            try user(#"{"sub":"u","exp":2e9,"label":"much too long for it"}"#).traits.label == nil)
        #expect(throws: RefusedToken.self) { try user(#"{"sub":"u","exp":2e9,"muted":"yes"}"#) }
    }

    @Test func `a user's newer fields travel, and the previous release gets none`() throws {
        let user = try user(
            #"{"sub":"u","exp":2e9,"muted":true,"hokm":{"title":"Cup","stake":"5","time_limit":"9m"}}"#
        )
        for sent in [user, Confirmation.unsupported.readable(user)] {
            var writer = WireWriter()
            sent.encode(into: &writer)
            let bytes = writer.bytes
            var reader = WireReader(bytes.span.bytes)
            let received = try SignedUser(from: &reader)
            #expect(received == sent && received.poolSettings.terms.stake == "5")
            #expect((bytes[0] & 0x80 != 0) == (sent == user))
        }
    }

    @Test func `avoided users are named as in sub`() throws {
        let user = try user(#"{"sub":"u","exp":2e9,"hokm":{"avoid":["a",42]}}"#)
        #expect(user.avoided == ["a", "42"].map(Revocations.digest))
    }

    @Test func `one token from the future shows that the site's clock is ahead`() throws {
        let now = UInt64(TokenFixture.now)
        func latestIssue(after time: UInt64) throws -> UInt64? {
            _ = try user(#"{"sub":"u","exp":2e9,"iat":\#(time)}"#)
            return authenticator.latestIssue(at: now)
        }
        _ = try user(#"{"sub":"u","exp":2e9}"#)
        #expect(authenticator.latestIssue(at: now) == nil)
        #expect(try latestIssue(after: now) == now)
        #expect(try latestIssue(after: now + 1) == now + 60)
        #expect(try latestIssue(after: now - 9) == now + 60)
        #expect(try latestIssue(after: now + 3_600) == now + 3_600)
        #expect(try latestIssue(after: now * 2) == now + 86_400)
        #expect(authenticator.latestIssue(at: now + 90_000) == now + 90_060)
    }

    @Test func `a token has the settings of its pool`() throws {
        let claims =
            #"{"options":{"target":3},"on_absence":"forfeit","bots":false,"watchers":false,"#
            + #""max_rating_difference":200,"rating":"1500.00"}"#
        let user = try user(#"{"sub":"u","exp":2e9,"hokm":\#(claims)}"#)
        let settings = user.poolSettings
        #expect(user.rating == 1_500 && settings.ratingDifferenceMax == 200)
        #expect(settings.options.target == 3 && settings.forfeits)
        #expect(!settings.allowsBots && !settings.allowsWatchers)
    }

    @Test(arguments: [
        (#""iss":"site","aud":"hokm""#, AuthRefusal?.none),
        (#""iss":"site","aud":["shop","hokm"]"#, nil),
        (#""iss":"site","aud":["shop"]"#, .audience), (#""iss":"site""#, .audience),
        (#""iss":"Site","aud":"hokm""#, .issuer), (#""aud":"hokm""#, .issuer),
    ])
    func `an issuer is checked only if set, and an audience in any case`(
        claims: String, cause: AuthRefusal?
    ) throws {
        let token = TokenFixture.signed(#"{"sub":"u","exp":2e9,\#(claims)}"#)
        let strict = try fixture.authenticator(issuer: "site", audience: "hokm")
        #expect(strict.refusal(of: token) == cause)
        #expect(authenticator.refusal(of: token) == (claims.contains("aud") ? .audience : nil))
    }

    @Test func `the mode decides about guests, and refusals are counted`() throws {
        let optional = try fixture.authenticator(mode: .optional)
        #expect(try optional.admit(nil, unixSeconds: 0) == nil)
        #expect(optional.refusal(of: "x") == .malformed)
        #expect(try Authenticator.off.admit("x", unixSeconds: 0) == nil)
        for token in [nil, nil, "x", TokenFixture.signed()] { _ = authenticator.refusal(of: token) }
        #expect(authenticator.refusals == [.missing: 2, .malformed: 1])
    }
}
