import Testing

@testable import hokmd

@Suite struct SiteOptionsTests {
    private static let webhook = "--webhook-url http://a/b --webhook-secret-file s"

    private func settings(_ line: String) throws(SettingsError) -> Settings {
        try Settings(flags: line.split(separator: " ").map(String.init), variable: { _ in nil }) {
            _ in []
        }
    }

    @Test(arguments: [
        ("--auth optional", "set auth-keys-file"), ("--auth-keys-file k", "auth is off"),
        ("--auth-issuer i", "auth is off"), ("--auth false --auth-audience a", "auth is off"),
        ("--webhook-url http://a --state-dir d", "set webhook-secret-file"),
        ("--webhook-secret-file s", "webhook-url is not"),
        ("--webhook-events alarm", "webhook-url is not"), (webhook, "set state-dir"),
        ("\(webhook) --state-dir d --durability off", "durability is off"),
    ])
    func `an option that would have no effect is refused`(line: String, advice: String) {
        let error = #expect(throws: SettingsError.self) { try settings(line) }
        #expect(error?.description.contains(advice) == true)
    }

    @Test func `launched servers inherit nothing of the site`() throws {
        let plain = try settings("--join a:1")
        let site = try settings("--join a:1 --auth required --auth-keys-file k \(Self.webhook)")
        #expect(site.inheritedText == plain.inheritedText)
        #expect(site.inheritedFlags.map(\.name) == plain.inheritedFlags.map(\.name))
    }

    @Test(arguments: [
        ("/", String?.some("")), ("/games/hokm/", "/games/hokm"), ("hokm", nil), ("/a/../b", nil),
        ("/a b", nil), ("/a?b", nil), ("/\"", nil),
    ])
    func `a base path has one form and needs no escaping`(text: String, prefix: String?) {
        #expect((try? BasePathSetting(text: text))?.prefix == prefix)
    }

    @Test(arguments: [
        ("1GiB", Int?.some(1 << 30)), ("1.5 gib", 3 << 29), ("500MB", 500_000_000), ("1000", nil),
        ("-1GiB", nil), ("1,5GiB", nil), ("99999999999TiB", nil), ("GiB", nil),
    ])
    func `a size needs its unit, and is read back as it is written`(text: String, bytes: Int?) {
        let size = try? ByteSize(text: text)
        #expect(size?.bytes == bytes)
        #expect(size.flatMap { try? ByteSize(text: $0.text) } == size)
    }

    @Test(arguments: [
        ("HTTPS://Site.example:443?k=1#x", String?.some("https://site.example/?k=1")),
        ("http://[::1]:81/a", "http://[::1]:81/a"), ("site.example/a", nil), ("ftp://a/", nil),
        ("http://u:p@a/", nil), ("http://a/b c", nil), ("http://a/\r\nX: y", nil),
    ])
    func `a webhook's URL is absolute and fits a request line`(text: String, expected: String?) {
        #expect((try? URLSetting(text: text))?.text == expected)
    }
}
