import TestSupport
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of what the player port accepts and refuses below the level of messages.
    @Suite struct PlayerPortTests {
        private func withNode(
            _ flags: [String] = [], through wrapper: [String] = [],
            _ body: (ClusterNode, _ port: Int) async throws -> Void
        ) async throws {
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "a", mode: "all", through: wrapper,
                    ["--players", "127.0.0.1:0", "--loops", "1"] + flags)
                add(node)
                try await body(node, await node.waitForPort("players"))
            }
        }

        /// A short frame whose mask is zero.
        private func frame(_ first: UInt8, _ payload: [UInt8] = []) -> [UInt8] {
            [first, 0x80 | UInt8(payload.count), 0, 0, 0, 0] + payload
        }

        private func send(_ text: String, to port: Int) async throws -> RawConnection {
            let connection = try await RawConnection.connect(port: port)
            connection.send(Array(text.utf8))
            return connection
        }

        @Test func `a flood of pings, pongs or fragments ends its connection`() async throws {
            let spaces = Array(repeatElement(frame(0x00, [0x20]), count: 4_000).joined())
            let floods = [
                Array(repeatElement(frame(0x89), count: 2_000).joined()),
                Array(repeatElement(frame(0x8A), count: 2_000).joined()),
                frame(0x01) + repeatElement(frame(0x00), count: 2_000).joined(),
                Array(repeatElement(frame(0x01) + spaces + frame(0x80), count: 10).joined()),
            ]
            try await withNode { node, port in
                for flood in floods {
                    let connection = try await RawConnection.upgraded(port: port)
                    connection.send(flood)
                    let answer = try await connection.rest()
                    #expect(answer.suffix(4) == [0x88, 2, 0x0F, 0xA8], "no close with 4008")
                    #expect(answer.count < 1_000)
                }
                try await node.wait("too many pings", "peer=127.0.0.1")
            }
        }

        @Test func `a hundred pings and the largest message in single bytes are answered`()
            async throws
        {
            let message = #"{"type":"ping","id":7"# + String(repeating: " ", count: 4_074) + "}"
            let pieces = frame(0x01) + message.utf8.flatMap { frame(0x00, [$0]) } + frame(0x80)
            let pings = repeatElement(frame(0x89), count: 100).joined()
            try await withNode { _, port in
                for bytes in [pieces, pings + frame(0x81, Array(#"{"type":"ping","id":7}"#.utf8))] {
                    let connection = try await RawConnection.upgraded(port: port)
                    connection.send(bytes)
                    #expect(try await connection.wait(for: #""re":7"#))
                }
            }
        }

        @Test func `only the first of many pipelined requests are answered`() async throws {
            try await withNode { node, port in
                let request = "GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n"
                let connection = try await send(String(repeating: request, count: 200), to: port)
                let answer = String(decoding: try await connection.rest(), as: UTF8.self)
                let responses = answer.split(separator: "HTTP/1.1 200 OK")
                try #require((16...40).contains(responses.count))
                #expect(responses.last?.contains("Connection: close") == true)
                try await node.wait("too many pipelined requests")
                let orderly = try await RawConnection.connect(port: port)
                for _ in 0..<200 {
                    orderly.send(Array(request.utf8))
                    try #require(try await orderly.wait(for: "\r\n\r\nok"))
                }
            }
        }

        @Test func `requests with 32 KiB of cookies or an offer of HTTP 2 are served`() async throws
        {
            let cookie = "Cookie: a=" + String(repeating: "b", count: 32 << 10)
            let cookies = (0..<600).map { "Cookie: a\($0)=" + String(repeating: "b", count: 38) }
            try await withNode { node, port in
                for headers in [[cookie], cookies] {
                    #expect(
                        try await RawConnection.get("/", port: port, headers: headers).status == 200
                    )
                    let head = WebSocketUpgrade.request("/v1/play", headers: headers)
                    try #require(try await send(head, to: port).wait(for: "HTTP/1.1 101"))
                }
                let large = try await RawConnection.get("/", port: port, headers: [cookie, cookie])
                #expect(large.status == 431)
                try await node.wait("warning", "headers are too large")
                // Java's client offers HTTP/2 in this way, and others begin with its preface.
                for (request, status) in [
                    (
                        "GET /healthz HTTP/1.1\r\nHost: a\r\nConnection: Upgrade, HTTP2-Settings\r\n"
                            + "Upgrade: h2c\r\nHTTP2-Settings: AAEAAEAA\r\n\r\n", 200
                    ), ("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", 400),
                ] {
                    let bytes = try await send(request, to: port).rest()
                    let answer = String(decoding: bytes, as: UTF8.self)
                    #expect(answer.hasPrefix("HTTP/1.1 \(status)"))
                    #expect(answer.contains("Connection: close"))
                }
            }
        }

        @Test func `an IPv6 site and a named loopback address are limited, and logged`()
            async throws
        {
            let flags = [
                "--proxy-protocol-from", "127.0.0.1", "--proxy-protocol", "optional",
                "--connections-per-address-max", "1",
            ]
            try await withNode(flags) { node, port in
                func admitted(_ addresses: [String]) async throws -> Int {
                    var count = 0
                    for address in addresses {
                        let head =
                            "PROXY TCP6 \(address) ::1 1 1\r\n"
                            + WebSocketUpgrade.request("/v1/play")
                        if try await send(head, to: port).wait(for: "HTTP/1.1 101") { count += 1 }
                    }
                    return count
                }
                #expect(try await admitted((1...6).map { "2001:db8:0:\($0)::1" }) == 4)
                #expect(try await admitted(["2001:db8:1::1"]) == 1)
                #expect(try await admitted(["::1", "::1"]) == 1)
                try #require(try await admitted(["::ffff:127.0.0.1", "::ffff:127.0.0.1"]) == 1)
                try await node.wait("warning", "proxy-protocol is optional")
                try await node.wait("warning", "one IPv6 /48", "limit=4", "peer=2001:db8:0:5::1")
                try await node.wait("warning", "from one address", "limit=1", "peer=::1")
            }
            let check = try await hokmd(["check", "--players", "127.0.0.1:0"] + flags)
            #expect(check.output.contains("proxy-protocol is optional"))
        }

        @Test func `a node that runs out of descriptors logs it and recovers`() async throws {
            try await withNode(through: ["/usr/bin/prlimit", "--nofile=128"]) { node, port in
                try await AdminPort.waitUntilReady(port: await node.waitForPort("admin"))
                var connections: [RawConnection] = []
                for _ in 0..<140 { connections.append(try await .connect(port: port)) }
                try await node.wait("warning", "this node is full", "limit=64")
                try await node.wait("warning", "out of file descriptors", "port=\(port)")
                for connection in connections { connection.drop() }
                try await poll(until: "the port serves again") {
                    try await RawConnection.get("/healthz", port: port).status == 200
                }
            }
        }
    }
}
