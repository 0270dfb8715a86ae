import Load
import Mocks
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of the forms in which sites answer a webhook.
    @Suite struct SiteAnswers {
        private static func ok(_ fields: String) -> MockSite.Manner {
            .answer("HTTP/1.1 200 OK\r\n\(fields)Content-Length: 0\r\n\r\n")
        }

        private static let answers: [(String, MockSite.Manner)] = [
            ("a folded field", ok("A: b,\r\n c\r\n")),
            ("malformed fields", ok("A : b\r\nno colon\r\nحکم: \u{1}\r\n")),
            ("a long field", ok("A: \(String(repeating: "b", count: 200_000))\r\n")),
            ("many fields", ok(String(repeating: "Set-Cookie: a=b\r\n", count: 1_000))),
            ("two lengths", ok("Content-Length: 0\r\n")),
            ("a length and chunks", ok("Transfer-Encoding: chunked\r\n")),
            ("bare LF", .answer("HTTP/1.1 200 OK\nContent-Length: 2\n\nok")),
            ("no reason", .answer("HTTP/1.1 204\r\n\r\n")),
            ("interim answers", .answer("HTTP/1.1 100\n\nHTTP/1.1 103\nA: b\n\nHTTP/1.1 204\n\n")),
            ("a forbidden body", .answer("HTTP/1.1 204 OK\r\nContent-Length: 2\r\n\r\nok")),
            ("a short body", .answer("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok")),
            ("a long body", .answer("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nok")),
            ("a broken chunk", .answer("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nok")),
            ("no length", .answer("HTTP/1.0 200 OK\r\n\r\n")),
            ("a huge body", .endlessBody(status: 200)),
        ]

        private func withSite(_ body: (MockSite, SiteOffice, Node) async throws -> Void)
            async throws
        {
            let site = try await MockSite()
            let office = try SiteOffice(endpoint: site)
            try await withFleet(flags: office.flags) { fleet in
                let node = try await fleet.start(.all)
                try await office.use([node])
                try await office.order("m")
                try await body(site, office, node)
            }
        }

        @Test func `a 2xx is a success, whatever its fields and its body are`() async throws {
            try await withSite { site, _, node in
                let command = ["webhooks", "test", "--admin", node.address(of: "admin") ?? ""]
                try await poll(until: "a test passes") {
                    try await hokmd(command).ending == .exit(0)
                }
                let before = site.posts.count
                for (name, answer) in Self.answers {
                    site.behave { _ in answer }
                    let test = try await hokmd(command)
                    #expect(test.ending == .exit(0), "\(name): \(test.errors)")
                }
                #expect(site.posts.count == before + Self.answers.count)
            }
        }

        @Test(arguments: ["Date: Fri Jan  1 00:00:00 2100", "Server: without a date"])
        func `a site whose clock is ahead gets its retry`(field: String) async throws {
            try await withSite { site, office, _ in
                site.behave { _ in .status(503, field, "Retry-After: Fri, 01 Jan 2100 00:00:01 GMT")
                }
                try await office.ask("DELETE", "/v1/matches/m")
                try await poll(until: "the result was sent again") { site.posts.count >= 2 }
            }
        }
    }
}
