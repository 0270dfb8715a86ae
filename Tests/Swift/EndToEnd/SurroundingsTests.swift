import Glibc
import JSON
import TestSupport
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of a node whose log, clock or threads misbehave.
    @Suite struct SurroundingsTests {
        private let folder: TemporaryFolder

        init() throws { folder = try TemporaryFolder() }

        /// Compiles Tests/Fixtures/Faults/surroundings.c, and returns the variables that load it.
        private func preload() async throws -> [String] {
            let library = "\(folder.path)/faults.so"
            let compiler = try await ServerProcess.spawn(
                [
                    "PATH=\(String(cString: getenv("PATH")))", "clang", "-shared", "-fPIC", "-o",
                    library, "\(Checkout.fixtures)/Faults/surroundings.c",
                ], program: "/usr/bin/env")
            try #require(try await compiler.ended() == .exit(0))
            return ["LD_PRELOAD=\(library)", "FAULTS=\(folder.path)"]
        }

        private func set(_ fault: String, _ value: some CustomStringConvertible) throws {
            try write("\(value)", to: "\(folder.path)/\(fault)")
        }

        @Test func `both ports report an event loop that hangs`() async throws {
            try await withServer(environment: try await preload()) { server in
                func expectHealth(_ status: Int) async throws {
                    for port in [server.adminPort, server.port] {
                        for path in ["/healthz", "/readyz"] {
                            try await poll(until: "\(path) is \(status)") {
                                try await RawConnection.get(path, port: port).status == status
                            }
                        }
                    }
                }
                // The first loop that the node starts, which is that of gossip.
                try set("hang", "NIO-ELT-1-#1")
                try await expectHealth(503)
                let answer = try await RawConnection.get("/healthz", port: server.adminPort)
                #expect(answer.body.hasPrefix("an event loop has not run for"))
                unlink("\(folder.path)/hang")
                try await expectHealth(200)
            }
        }

        @Test func `a node works and stops while the reader of its log does not read`() async throws
        {
            let path = "\(folder.path)/log"
            try #require(mkfifo(path, 0o600) == 0)
            let pipe = open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC)
            defer { close(pipe) }
            try await withCluster { add in
                let process = try await ServerProcess.spawn(
                    ["-c", #"exec "$@" 2>"$0""#, path, ServerProcess.binary, "--mode", "server"],
                    program: "/bin/sh")
                let node = ClusterNode("n0", process)
                add(node)
                var (bytes, text) = ([UInt8](repeating: 0, count: 4_096), "")
                try await poll(until: "the admin port listens") {
                    let count = read(pipe, &bytes, bytes.count)
                    text += String(decoding: bytes.prefix(max(0, count)), as: UTF8.self)
                    return text.contains(" admin=") && text.hasSuffix("\n")
                }
                let line = try #require(
                    text.split(separator: "\n").first { $0.contains(" admin=") })
                let address = try #require(ClusterNode.field("admin", of: String(line)))
                for count in [bytes.count, 1] {
                    while Glibc.write(pipe, bytes, count) > 0 {}
                }
                let action = try await hokmd(["log-level", "debug", "--admin", address])
                #expect(action.ending == .exit(0), "\(action.errors)")
                #expect(try await node.end(by: SIGTERM) == .exit(0))
            }
        }

        @Test func `refused requests are audited after the clock was set back`() async throws {
            let audit = "\(folder.path)/audit.log"
            try await withServer(["--audit-log", audit], environment: try await preload()) {
                server in
                for count in [1, 2] {
                    try await poll(until: "refusal \(count) is in the audit log") {
                        _ = try await RawConnection.get(
                            "/v1/status", port: server.adminPort, headers: ["Origin: null"])
                        return lines(of: audit).count { $0.contains(#""denied""#) } >= count
                    }
                    try set("clock", -86_400)
                }
            }
        }

        /// Starts a scaler with the files of Tests/Fixtures/History/golden, whose last day is 2027-03-01.
        ///
        /// - Parameter body: gets the node, and a function that sets its clock to a number of days
        ///   after noon of 2027-03-02.
        private func withHistory(
            startingAt days: Int, _ body: (ClusterNode, (Int) throws -> Void) async throws -> Void
        ) async throws {
            try #require(mkdir("\(folder.path)/state", 0o700) == 0)
            let copy = try await ServerProcess.spawn(
                ["-r", "\(Checkout.fixtures)/History/golden/history", "\(folder.path)/state"],
                program: "/bin/cp")
            try #require(try await copy.ended() == .exit(0))
            let environment = try await preload()
            func setClock(_ days: Int) throws {
                try set("clock", 1_803_988_800 + days * 86_400 - time(nil))
            }
            try setClock(days)
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "n0", mode: "all", environment: environment,
                    ["--players", "127.0.0.1:0", "--state-dir", "\(folder.path)/state"])
                add(node)
                try await node.wait(until: "the scaler has measured") {
                    try await node.scaling()["decisions"]?[0] != nil
                }
                try await body(node, setClock)
            }
        }

        private func stored(_ name: String) -> [String] {
            lines(of: "\(folder.path)/state/history/\(name)")
        }

        @Test func `a clock that is a year ahead deletes no history`() async throws {
            try await withHistory(startingAt: 0) { node, setClock in
                // The first measurement at the new time ends the minute of the former one.
                for (days, former) in [(366, "2027-03-02"), (0, "2028-03-02")] {
                    try setClock(days)
                    try await poll(until: "a minute of \(former) is stored") {
                        !stored("minutes-\(former)").isEmpty
                    }
                }
                #expect(try await node.page("/v1/events?range=7d").contains("Drained b2"))
                #expect(try await node.end(by: SIGTERM) == .exit(0))
                #expect(!stored("figures-2027-03-01").isEmpty)
                #expect(stored("events.jsonl").contains { $0.contains("Drained b2") })
                #expect(stored("costs.jsonl").contains { $0.contains("2026-03-01") })
            }
        }

        @Test(arguments: [-3_650, 366])
        func `a scaler that started with a wrong clock finds its history`(days: Int) async throws {
            try await withHistory(startingAt: days) { node, setClock in
                try setClock(0)
                try await node.wait("clock jumped", "to=")
                try await poll(until: "the costs have the stored days") {
                    let costs = try await node.page("/v1/costs?days=400")
                    return costs.contains("2026-03-01") && costs.contains("2027-03-01")
                }
            }
        }

        @Test func `slow connections lock out no probe and no operator`() async throws {
            let token = "\(folder.path)/token"
            try write("0123456789abcdef\n", to: token, mode: 0o600)
            try await withServer(["--admin-token-file", token]) { server in
                var slow: [RawConnection] = []
                defer { for connection in slow { connection.drop() } }
                for _ in 0..<780 {
                    slow.append(try await RawConnection.connect(port: server.adminPort))
                    slow.last?.send(Array("GET /v1/status HTTP/1.1\r\nHo".utf8))
                }
                #expect(
                    try await RawConnection.get("/healthz", port: server.adminPort).status == 200)
                let status = try await RawConnection.get(
                    "/v1/status", port: server.adminPort,
                    headers: ["Authorization: Bearer 0123456789abcdef"])
                #expect(status.status == 200)
            }
        }
    }
}
