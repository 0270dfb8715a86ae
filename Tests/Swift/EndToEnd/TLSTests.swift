import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// The player port's TLS, with Python's client.
    @Suite struct TLSTests {
        private let folder: TemporaryFolder
        private var flags: [String] {
            ["--tls-cert", "\(folder.path)/chain.pem", "--tls-key", "\(folder.path)/leaf.key"]
        }

        /// Makes a certificate, and its chain in both orders.
        init() async throws {
            folder = try TemporaryFolder()
            let script = """
                cd \(folder.path)
                new='openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1'
                $new -subj /CN=root -keyout root.key -out root.pem
                $new -subj /CN=localhost -keyout leaf.key -out leaf.pem -CA root.pem -CAkey root.key
                cat leaf.pem root.pem >chain.pem
                cat root.pem leaf.pem >reversed.pem
                """
            let shell = try await ServerProcess.spawn(["-ec", script], program: "/bin/sh")
            try #require(await shell.ended() == .exit(0))
        }

        /// Runs a script in which `connect(version)` returns a verified WebSocket.
        private func python(_ script: String, _ server: ServerProcess) async throws -> String {
            let prologue = #"""
                import socket, ssl
                context = ssl.create_default_context(cafile="\#(folder.path)/root.pem")
                def connect(version, session=None):
                    context.maximum_version = ssl.TLSVersion[version]
                    raw = socket.create_connection(("127.0.0.1", \#(server.port)), 20)
                    s = context.wrap_socket(raw, server_hostname="localhost", session=session)
                    s.sendall(b"GET /v1/echo HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\n"
                              b"Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                              b"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n")
                    assert s.recv(4096).startswith(b"HTTP/1.1 101")
                    return s

                """#
            let client = try await ServerProcess.spawn(
                ["-c", prologue + script], program: "/usr/bin/python3")
            let (ending, errors) = (try await client.ended(), try await client.remainingErrors())
            #expect(ending == .exit(0), "\(errors)")
            return try await client.allOutput()
        }

        @Test func `only TLS 1.3 resumes sessions`() async throws {
            try await withServer(flags + ["--echo"]) { server in
                let script = """
                    for version in "TLSv1_2", "TLSv1_3":
                        first = connect(version)
                        print(first.session.has_ticket, connect(version, first.session).session_reused)
                    """
                let output = try await python(script, server)
                #expect(output == "False False\nTrue True\n")
            }
        }

        @Test func `a flood of tiny records ends only its own connection`() async throws {
            try await withServer(flags + ["--echo"]) { server in
                let script = #"""
                    def echo(s, count):
                        try:
                            for byte in b"\x82\xfe" + count.to_bytes(2, "big") + bytes(4 + count):
                                s.send(bytes([byte]))
                            return s.recv(1) == b"\x82"
                        except (ssl.SSLError, ConnectionError):
                            return False
                    for version in "TLSv1_2", "TLSv1_3":
                        modest = connect(version)
                        print(echo(connect(version), 30000), echo(modest, 200))
                    """#
                let output = try await python(script, server)
                #expect(output == "False True\nFalse True\n")
            }
        }

        @Test func `a chain in the wrong order is served, and the check names it`() async throws {
            var flags = flags
            flags[1] = "\(folder.path)/reversed.pem"
            let check = try await hokmd(["check", "--players", "127.0.0.1:0"] + flags)
            try #require(check.output.contains("reversed.pem: the chain is in the wrong order"))
            try await withServer(flags + ["--echo"]) { server in
                let output = try await python("print(connect('TLSv1_3').version())", server)
                #expect(output == "TLSv1.3\n")
            }
        }
    }
}
