import Glibc
import TestSupport
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of the configuration file.
    @Suite struct ConfigurationTests {
        /// A file for one test. It is deleted with this object.
        private final class TemporaryFile {
            let path: String

            init(_ text: String) throws {
                var template = Array("/tmp/hokmd-test-XXXXXX".utf8CString)
                let descriptor = mkstemp(&template)
                try #require(descriptor >= 0)
                path = String(
                    decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
                close(descriptor)
                try rewrite(text)
            }

            deinit { unlink(path) }

            func rewrite(_ text: String) throws { try rewrite(Array(text.utf8)) }

            func rewrite(_ bytes: [UInt8]) throws {
                let file = try #require(fopen(path, "w"))
                #expect(fwrite(bytes, 1, bytes.count, file) == bytes.count)
                fclose(file)
            }
        }

        @Test func `check says that a file is right, and starts nothing`() async throws {
            let file = try TemporaryFile("players: 127.0.0.1:0\nlog-level: debug\n")
            let process = try await ServerProcess.spawn(["check", "--config", file.path])
            #expect(try await process.ended() == .exit(0))
            let lines = try await process.allOutput().split(separator: "\n")
            #expect(lines.last == "\(file.path): ok")
            #expect(lines.first?.hasPrefix("CHECK ") == true)
            #expect(lines.allSatisfy { !$0.contains(" error ") }, "\(lines)")
        }

        /// The package installs these files, and the manual refers to them.
        @Test(arguments: ["all", "balancer", "scaler", "server"])
        func `the example of each mode is a configuration that a node starts with`(
            mode: String
        ) async throws {
            let folder = try TemporaryFolder()
            let keygen = try await hokmd(["keygen", "--out", "\(folder.path)/cluster.key"])
            #expect(keygen.ending == .exit(0))
            func text(of file: String) throws -> String {
                let stream = try #require(fopen("\(Checkout.root)/\(file)", "r"))
                defer { fclose(stream) }
                var bytes = [UInt8](repeating: 0, count: 64 << 10)
                let count = fread(&bytes, 1, bytes.count, stream)
                return String(decoding: bytes.prefix(count), as: UTF8.self)
            }
            func put(_ text: String, in name: String) throws -> String {
                let stream = try #require(fopen("\(folder.path)/\(name)", "w"))
                fputs(text, stream)
                fclose(stream)
                return "\(folder.path)/\(name)"
            }
            _ = try put(TestCertificate.good.pem, in: "fullchain.pem")
            _ = try put(TestCertificate.good.key, in: "privkey.pem")
            _ = try put(text(of: "config/policy.yaml"), in: "policy.yaml")
            // The test replaces only the folders and the fixed ports.
            let example = try text(of: "packaging/examples/\(mode).yaml")
            #expect(example.split(separator: "\n").contains("mode: \(mode)"))
            let file = try put(
                example.replacing("/var/lib/hokmd", with: folder.path)
                    .replacing("/etc/hokmd", with: folder.path)
                    .replacing("0.0.0.0:8443", with: "127.0.0.1:0")
                    .replacing("0.0.0.0:8080", with: "127.0.0.1:0"), in: "hokmd.yaml")
            let check = try await hokmd(["check", "--config", file])
            #expect(check.ending == .exit(0), "\(check.output)")
            let node = try await ServerProcess.spawn(["--config", file])
            while try await !node.errors.next(within: patience, "the node").contains(
                "listening admin=")
            {}
            node.send(SIGTERM)
            #expect(try await node.ended() == .exit(0))
        }

        @Test func `a node starts with a file that an editor of Windows saved`() async throws {
            let file = try TemporaryFile("")
            let text = """
                \u{FEFF}name: s7\r
                players: [::1]:0\r
                echo: TRUE\r
                allow-origin: https://a.example, https://b.example\r

                """
            try file.rewrite(text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] })
            let server = try await ServerProcess.start(["--config", file.path])
            server.send(SIGTERM)
            #expect(try await server.ended() == .exit(0))
        }

        @Test func `a node keeps its own admin port in a shell where HOKMD_ADMIN names another`()
            async throws
        {
            try await withServer { asked in
                let shell = ["HOKMD_ADMIN=127.0.0.1:\(asked.adminPort)"]
                let file = try TemporaryFile("admin: 127.0.0.1:0\n")
                let server = try await ServerProcess.spawn(
                    ["--players", "127.0.0.1:0", "--config", file.path], environment: shell)
                #expect(try await line(of: server, with: "variable").contains("name=HOKMD_ADMIN"))
                let listening = try await line(of: server, with: "admin=")
                let port = try #require(listening.split(separator: ":").last.flatMap { Int($0) })
                #expect(port != asked.adminPort)
                let keys = try await ServerProcess.spawn(
                    ["keys", "--json", "--admin", "127.0.0.1:\(port)", "list"],
                    environment: shell)
                #expect(try await keys.ended() == .exit(0))
                #expect(try await keys.allOutput().hasPrefix("{\"keys\":"))
                server.send(SIGTERM)
                #expect(try await server.ended() == .exit(0))
            }
        }

        @Test(arguments: [(["check"], 1), ([], 78)] as [([String], Int32)])
        func `a wrong file is refused with its line, at start as by check`(
            command: [String], code: Int32
        ) async throws {
            let file = try TemporaryFile("# mine\nplayers: 127.0.0.1:0\nlops: 2\n")
            let process = try await ServerProcess.spawn(command + ["--config", file.path])
            #expect(try await process.ended() == .exit(code))
            #expect(
                try await process.remainingErrors() == [
                    "hokmd: \(file.path):3:1: unknown key 'lops'; did you mean loops?"
                ])
        }

        @Test(
            arguments: [
                (["--admin", "0.0.0.0:0"], 78, "beyond loopback"),
                (["--admin", "127.0.0.1:0", "--admin-token-file", "/nowhere"], 78, "/nowhere"),
                (
                    ["--admin", "127.0.0.1:0", "--tls-cert", "/nowhere", "--tls-key", "/nowhere"],
                    78, "/nowhere"
                ),
                (["--admin", "127.0.0.1:0", "--tls-cert", "/nowhere"], 64, "--tls-key"),
            ] as [([String], Int32, String)])
        func `an unusable configuration is refused before the node joins`(
            flags: [String], code: Int32, reason: String
        ) async throws {
            let process = try await ServerProcess.spawn(
                [
                    "--players", "127.0.0.1:0", "--gossip", "127.0.0.1:0", "--link", "127.0.0.1:0",
                ] + flags)
            #expect(try await process.ended() == .exit(code))
            let lines = try await process.remainingErrors()
            #expect(lines.last?.contains(reason) == true, "\(lines)")
            #expect(!lines.contains { $0.contains("listening") || $0.contains("view ") })
        }

        @Test func `a port that is taken ends with 69`() async throws {
            try await withServer { server in
                let address = "127.0.0.1:\(server.port)"
                // A port that this node itself listens on is no error.
                let own = try await ServerProcess.spawn([
                    "check", "--players", address, "--admin", "127.0.0.1:\(server.adminPort)",
                ])
                #expect(try await own.ended() == .exit(0))
                #expect(try await own.allOutput().contains("\(address): "))
                let second = try await ServerProcess.spawn(["check", "--players", address])
                #expect(try await second.ended() == .exit(1))
                let refusal = try await second.remainingErrors().joined()
                #expect(refusal.hasPrefix("hokmd: port players: \(address): taken by "))
                #expect(refusal.hasSuffix("; choose another with --players"))
                let third = try await ServerProcess.spawn([
                    "--players", address, "--admin", "127.0.0.1:0",
                ])
                #expect(try await third.ended() == .exit(69))
                #expect(try await third.remainingErrors().last?.contains("is taken by ") == true)
            }
        }

        @Test func `SIGHUP takes over the log's level, and refuses a file that is wrong`()
            async throws
        {
            let file = try TemporaryFile("log-level: info\n")
            let server = try await ServerProcess.start(["--config", file.path])
            try file.rewrite("log-level: loud\n")
            server.send(SIGHUP)
            #expect(try await line(of: server, with: "reload").contains("error reload refused"))
            try file.rewrite("log-level: notice\ncapacity: 7\n")
            server.send(SIGHUP)
            #expect(try await line(of: server, with: "restart").contains("options=capacity"))
            #expect(try await line(of: server, with: "reload").contains("log-level=notice"))
            server.send(SIGTERM)
            #expect(try await server.ended() == .exit(0))
            #expect(try await !server.remainingErrors().contains { $0.contains(" info ") })
        }

        private func line(of server: ServerProcess, with word: String) async throws -> String {
            while true {
                let line = try await server.errors.next(within: patience, "a line with \(word)")
                if line.contains(word) { return line }
            }
        }
    }
}
