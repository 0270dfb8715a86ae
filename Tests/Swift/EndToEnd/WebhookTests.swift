import Glibc
import JSON
import Keys
import Load
import Mocks
import NIOCore
import Sockets
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of a node whose site's webhook misbehaves.
    @Suite struct Webhooks {
        enum Trouble: String, CaseIterable {
            // Each with the reason that the alarm must name.
            case down = "cannot connect: Connection refused"
            case slow = "no complete response in time"
            case redirecting = "the site answered 307; redirects are not followed"
            case endless = "the site answered 500"

            func start(at site: MockSite) async throws {
                switch self {
                case .down: try await site.goDown()
                case .slow: site.behave { _ in .silence }
                case .redirecting: site.behave { _ in .status(307, "Location: /elsewhere") }
                case .endless: site.behave { _ in .endlessBody(status: 500) }
                }
            }
        }

        /// The results of the cancelled matches occupy all connections to the site.
        private static let (cancelled, played) = (16, 2)

        /// The troubles run at the same time, because each waits half a minute for its alarm.
        @Test func `a bad endpoint raises an alarm, slows no game, and loses nothing`() async throws
        {
            _ = try await concurrently(0..<Trouble.allCases.count, width: .max) {
                try await endure(Trouble.allCases[$0])
            }
        }

        private func endure(_ trouble: Trouble) async throws {
            let site = try await MockSite()
            let office = try SiteOffice(endpoint: site)
            try await trouble.start(at: site)
            try await withFleet(flags: office.flags) { fleet in
                let node = try await fleet.start(.all)
                try await office.use([node])
                for number in 0..<Self.cancelled {
                    try await office.order("c\(number)")
                    try await office.ask("DELETE", "/v1/matches/c\(number)")
                }
                var options = SimulatedClients.Options()
                (options.seed, options.think) = (seed, .milliseconds(20)...(.milliseconds(50)))
                let players = try await SimulatedClients(options)
                try await players.setEndpoints(of: [node])
                _ = try await concurrently(0..<Self.played, width: 1) {
                    try await office.play("\($0)", on: players)
                }
                let statistics = try await players.abort()
                #expect(statistics.problems == [])
                // A bound for a busy machine. A request to the slow site takes 15 s.
                #expect(statistics.latencies.event.max < .seconds(5), "\(trouble)")

                try await until("the alarm of a site that is \(trouble)", within: .seconds(90)) {
                    try await pause(.milliseconds(250))
                    return try await node.alarms.contains { $0.contains(trouble.rawValue) }
                }
                let refused = site.posts.count
                try await site.goDown()
                site.behave { _ in .accept }
                try await site.comeUp()
                try await poll(until: "the site that was \(trouble) has all results") {
                    Set(site.posts.dropFirst(refused).map(\.id)).count == Self.cancelled
                        + Self.played
                }
                try await poll(until: "the alarm has ended") {
                    try await AdminPort.ask("/v1/status", node)["alarms"]?.array?
                        .contains { $0["name"] == "webhook_failing" } == false
                }
                #expect(site.posts.allSatisfy { $0.target == SiteOffice.target })
                let shown =
                    node.child.lines.joined() + "\(try await office.ask("GET", "/v1/webhooks"))"
                #expect(
                    !shown.contains("hook?key") && !shown.contains(office.secret.line.dropLast()))
            }
        }

        @Test func `https needs the site's name and an authority of the system`() async throws {
            let folder = try TemporaryFolder()
            let files = CertificateFiles(
                certificate: "\(folder.path)/site.crt", key: "\(folder.path)/site.key")
            let words = """
                req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -subj /CN=site \
                -addext subjectAltName=DNS:localhost -out \(files.certificate) -keyout \(files.key)
                """.split(separator: " ").map(String.init)
            let openssl = try await ServerProcess.spawn(words, program: "/usr/bin/openssl")
            try #require(try await openssl.ended() == .exit(0))
            let tickets = TicketKeys(
                keyring: Keyring(primary: try #require(Key.generate())), day: 0)
            let site = try await MockSite(tls: .players(certificates: [files], tickets: tickets))
            let office = try SiteOffice(endpoint: site)
            let trust = ["SSL_CERT_FILE=\(files.certificate)"]
            let cases = [
                ("localhost", [], false), ("127.0.0.1", trust, false), ("localhost", trust, true),
            ]
            for (number, (host, environment, isAccepted)) in cases.enumerated() {
                let node = try await ServerProcess.start(
                    [
                        "--state-dir", "\(folder.path)/\(number)",
                        "--webhook-url", "https://\(host):\(site.port)/",
                        "--webhook-secret-file", office.secretFile,
                    ], environment: environment)
                defer { node.send(SIGKILL) }
                try await poll(until: "a test of \(host) with \(environment) has ended") {
                    let test = try await hokmd(
                        ["webhooks", "test", "--admin", "127.0.0.1:\(node.adminPort)"])
                    return isAccepted
                        ? test.ending == .exit(0)
                        : test.errors.joined().contains("certificate verify failed")
                }
                #expect(
                    site.posts.map { $0.isSigned(with: office.secret) }
                        == (isAccepted ? [true] : []))
            }
            withExtendedLifetime(folder) {}
        }
    }
}
