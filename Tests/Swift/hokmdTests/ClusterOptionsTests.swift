import Testing

@testable import hokmd

@Suite struct ClusterOptionsTests {
    private typealias Owner = ClusterOptions.Owner
    private let m1 = Owner(node: "m1", disk: 1)
    private let m2 = Owner(node: "m2", disk: 2)
    private var options = ClusterOptions()

    private mutating func offer(_ auth: String?, by own: Owner, beside present: Owner...) {
        let content = ClusterOptions.Content(options: auth.map { ["auth": $0] } ?? [:])
        options.offer(content, as: "auth", by: own, present: present + [own], atSeconds: 100)
    }

    private var auth: String? { options.groups["auth"]?.content.options["auth"] }

    @Test mutating func `only the owner changes and removes a group`() {
        offer("required", by: m1)
        offer("optional", by: m2, beside: m1)
        offer(nil, by: m2)
        offer(nil, by: Owner(node: "m1", disk: 3))
        #expect(auth == "required")
        offer(nil, by: m1)
        #expect(auth == nil)
    }

    @Test mutating func `a balancer with a disk takes over from an absent owner`() {
        offer("required", by: m1)
        offer("optional", by: Owner(node: "pod"))
        #expect(auth == "required")
        offer("optional", by: m2)
        #expect(auth == "optional")
    }

    @Test mutating func `copies agree in any order of merging`() {
        offer("required", by: m1)
        let old = options
        offer(nil, by: m1)
        let removed = options
        options = old
        offer("optional", by: m2)
        let copies = [old, removed, options]
        let results = [copies, copies.reversed()].map {
            $0.reduce(into: ClusterOptions()) { $0.merge($1) }.bytes
        }
        #expect(results[0] == results[1])
    }

    @Test func `the stored format 1 opens, and a later one does not`() throws {
        let text = """
            {"format":1,"groups":{"word-filter":{"content":{"files":{"word-filter":"Zm9vbAo="},\
            "options":{"word-filter":""}},"owner":{"disk":7,"node":"m1"},"version":1800000000}}}
            """
        let stored = try #require(ClusterOptions(bytes: Array(text.utf8)))
        #expect(stored.bytes == Array(text.utf8))
        #expect(ClusterOptions(bytes: Array(#"{"format":2,"groups":{}}"#.utf8)) == nil)
    }

    @Test(arguments: [
        ("m2", ["players": "127.0.0.1:9000"], nil),
        ("m2", ["players": "10.0.0.1:443", "redirect": "0.0.0.0:80"], "[::]:443"),
        ("auto-b1", ["players": "10.0.0.1:9000"], "[::]:9000"),
    ])
    func `a fixed balancer follows the ports of HTTPS only, and on its own addresses`(
        name: String, offered: [String: String], expected: String?
    ) throws {
        var settings = try Settings(
            flags: ["--mode", "balancer", "--name", name], variable: { _ in nil }, read: { _ in [] }
        )
        let content = ClusterOptions.Content(options: offered)
        let ports = SharedGroup.ports
        if ports.follows(content, in: settings) {
            try ports.apply(content, to: &settings, folder: "/nonexistent")
        }
        #expect(settings.players?.text == expected)
    }
}
