import Core
import Testing

@testable import Gateway

@Suite struct OriginTests {
    @Test(arguments: [
        ("https://play.example", "https://play.example:443"),
        ("http://play.example", "http://play.example:80"),
        ("https://play.example", "HTTPS://Play.Example/"),
        ("https://play.example", "https://play.example:"),
        ("https://play.example:8443", "https://play.example:08443/"),
        ("https://xn--bcher-kva.example", "https://Bücher.example"),
        ("https://xn--mgbb5a23c.xn--mgba3a4f16a", "https://بازی.ایران"),
        ("https://xn--mgbbow6g61azhu06p.example:81", "https://حکم‌بازی.example:81"),
        ("http://[2001:db8::1]", "http://[2001:DB8:0:0::0001]:80"),
        ("http://[::ffff:192.0.2.1]:8080", "http://[::FFFF:c000:201]:8080"),
    ])
    func `equal origins have one canonical form`(canonical: String, written: String) throws {
        let origin = try #require(WebOrigin(written))
        #expect(origin == WebOrigin(canonical))
        #expect(origin.description == canonical)
    }

    @Test(arguments: [
        ("https://play.example", "http://play.example"),
        ("https://play.example", "https://play.example:80"),
        ("https://play.example", "https://play.example."),
        ("https://192.0.2.1", "https://[::ffff:192.0.2.1]"),
    ])
    func `different origins stay different`(one: String, other: String) throws {
        let (one, other) = (try #require(WebOrigin(one)), try #require(WebOrigin(other)))
        #expect(one != other)
    }

    @Test(arguments: [
        "", "null", "play.example", "ftp://play.example", "https:play.example", "https://",
        "https:///", "https://a/b", "https://a//", "https://a b", "https://u@a", "https://a:99999",
        "https://a:-1", "https://a:b", "https://[::1", "https://[1.2.3.4]", "https://[::1]x",
        "https://a?b", "https://\(String(repeating: "ü", count: 254))",
    ])
    func `an invalid origin is refused`(text: String) {
        #expect(WebOrigin(text) == nil)
    }

    @Test func `the canonical form is read as the same origin`() {
        let seed = testSeed()
        var random = SplitMix64(seed: seed)
        let letters = Array("aZ0-._:/[]@%بüß例\u{200C}😀")
        for _ in 0..<20_000 {
            let host = (0..<Int.random(in: 1...12, using: &random)).map { _ in
                letters[Int.random(in: 0..<letters.count, using: &random)]
            }
            guard let origin = WebOrigin("https://" + String(host)) else { continue }
            let isSame = WebOrigin(origin.description) == origin
            #expect(isSame, "SEED=\(seed): \(String(host))")
        }
    }

    /// RFC 3492 section 7.1: (A) Arabic, (B) Chinese, (I) Russian in lower case, (L) Japanese with
    /// ASCII.
    @Test(arguments: [
        ("ليهمابتكلموشعربي؟", "egbpdaj6bu4bxfgehfvwxn"), ("他们为什么不说中文", "ihqwcrb4cv8a8dqg056pqjye"),
        ("почемужеонинеговорятпорусски", "b1abfaaepdrnnbgefbadotcwatmq2g4l"),
        ("3年b組金八先生", "3b-ww4c5e180e575a65lsy2b"),
    ])
    func `Punycode gives the standard's examples`(label: String, expected: String) {
        #expect(Punycode.label(label) == "xn--" + expected)
    }

    @Test(arguments: [
        ("http://play.example", "play.example", true),
        ("https://play.example", "play.example:443", true),
        ("http://play.example:8080", "PLAY.example:8080", true),
        ("http://play.example:8080", "play.example", false),
        ("https://evil.example", "play.example", false),
        ("http://play.example.evil", "play.example", false),
        ("http://[::1]:8080", "[::1]:8080", true),
        ("null", "play.example", false),
        ("http://", "", false),
        ("https://Other.example", "play.example", true),
        ("ftp://play.example", "play.example", false),
        ("https://other.example", "10.0.0.1:8080", true),
        ("https://[2001:db8::1]", "[2001:DB8::0:1]:443", true),
    ])
    func `an origin is the same host or a listed one`(origin: String, host: String, ok: Bool) {
        let policy = OriginPolicy(allowed: ["https://other.example:443/"])
        #expect(policy.allows(origin: origin, hosts: [host]) == ok)
    }

    @Test func `a star allows every page, also one without an origin of its own`() {
        #expect(OriginPolicy(allowed: ["*"]).allows(origin: "null", hosts: []))
        #expect(!OriginPolicy().allows(origin: "null", hosts: []))
    }
}
