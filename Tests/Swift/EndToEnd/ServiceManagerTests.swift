import Glibc
import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of a node under a service manager: notifications, signals, logs and files.
    @Suite struct ServiceManagerTests {
        @Test func `the manager is notified of readiness, heartbeats, reloads and the stop`()
            async throws
        {
            let folder = try TemporaryFolder()
            let manager = try ManagerSocket(path: "\(folder.path)/notify")
            let node = try await ServerProcess.spawn(
                ["--players", "127.0.0.1:0"],
                environment: ["NOTIFY_SOCKET=\(manager.path)", "WATCHDOG_USEC=300000"])
            let ready = try await manager.next(with: "READY=1")
            #expect(ready.contains("STATUS=all ") && ready.contains(" is ready"))
            // The node sends these messages repeatedly.
            for _ in 0..<3 { _ = try await manager.next(with: "WATCHDOG=1") }
            node.send(SIGHUP)
            #expect(try await manager.next(with: "RELOADING=1").contains("MONOTONIC_USEC="))
            _ = try await manager.next(with: "READY=1")
            node.send(SIGTERM)
            _ = try await manager.next(with: "STOPPING=1")
            #expect(try await node.ended() == .exit(0))
        }

        @Test func `a node that drains asks the manager for time until it has ended`() async throws
        {
            let folder = try TemporaryFolder()
            let manager = try ManagerSocket(path: "\(folder.path)/notify")
            let node = try await ServerProcess.start(
                ["--drain-spread", "3s"], mode: "balancer",
                environment: ["NOTIFY_SOCKET=\(manager.path)", "WATCHDOG_USEC=300000"])
            // Two players: the node disconnects the second one after half of the drain time.
            let players = [
                try await RawConnection.upgraded(port: node.port),
                try await RawConnection.upgraded(port: node.port),
            ]
            node.send(SIGTERM)
            #expect(try await manager.next(with: "STOPPING=1").contains("EXTEND_TIMEOUT_USEC="))
            for _ in 0..<5 { _ = try await manager.next(with: "EXTEND_TIMEOUT_USEC=") }
            for player in players { _ = try await player.rest() }
            #expect(try await node.ended() == .exit(0))
        }

        @Test func `a node runs though nobody reads its log, and children's ends are ignored`()
            async throws
        {
            let folder = try TemporaryFolder()
            let manager = try ManagerSocket(path: "\(folder.path)/notify")
            // The node is started by a script that ends at once, so the reader of its log pipe is
            // gone.
            let script = """
                mkfifo "$0"; : <"$0" & exec 2>"$0"; wait
                exec env --default-signal=PIPE --ignore-signal=CHLD "$@"
                """
            let node = try await ServerProcess.spawn(
                ["-c", script, "\(folder.path)/log", ServerProcess.binary]
                    + ["--players", "127.0.0.1:0"],
                environment: ["NOTIFY_SOCKET=\(manager.path)"], program: "/bin/sh")
            _ = try await manager.next(with: "READY=1")
            let status = text(of: "/proc/\(node.pid)/status").split(separator: "\n")
            let ignored = status.first { $0.hasPrefix("SigIgn:") }?.split(separator: "\t").last
            let signals = try #require(ignored.flatMap { UInt64($0, radix: 16) })
            #expect(signals & 1 << (SIGPIPE - 1) != 0 && signals & 1 << (SIGCHLD - 1) == 0)
            node.send(SIGTERM)
            let ending = try await node.ended()
            #expect(ending == .exit(0))
        }

        @Test func `a node without its cluster says what it waits for, and ends when told to`()
            async throws
        {
            let folder = try TemporaryFolder()
            let manager = try ManagerSocket(path: "\(folder.path)/notify")
            let node = try await ServerProcess.spawn(
                ["--players", "127.0.0.1:0", "--bootstrap-expect", "3"],
                environment: ["NOTIFY_SOCKET=\(manager.path)"])
            let first = try await manager.next(with: "STATUS=")
            #expect(first == "STATUS=starting: not in a cluster yet")
            node.send(SIGTERM)
            #expect(try await node.ended() == .exit(0))
        }

        @Test func `a crash leaves no file behind, and no other process looks in`() async throws {
            try await withServer { server in
                let limits = text(of: "/proc/\(server.pid)/limits")
                let core = limits.split(separator: "\n").first { $0.hasPrefix("Max core file") }
                #expect(core?.split(separator: " ").suffix(3) == ["0", "0", "bytes"])
                // The kernel assigns the files in /proc to root if the process must not be dumped.
                // In a user namespace, root has another id than 0.
                var (status, root) = (stat(), stat())
                #expect(stat("/proc/\(server.pid)/environ", &status) == 0)
                #expect(stat("/proc", &root) == 0 && status.st_uid == root.st_uid)
            }
        }

        @Test func `certificates are read again at once on SIGHUP, and failures are counted`()
            async throws
        {
            let folder = try TemporaryFolder()
            let (certificate, key) = ("\(folder.path)/c.pem", "\(folder.path)/c.key")
            func put(_ new: TestCertificate) throws {
                try write(new.pem, to: certificate)
                try write(new.key, to: key)
            }
            try put(.expired)
            let flags = ["--tls-cert", certificate, "--tls-key", key]
            let checked = try await ServerProcess.spawn(
                ["check", "--json", "--players", "127.0.0.1:0"] + flags)
            #expect(try await checked.ended() == .exit(1))
            let report = try JSONValue.parse(Array(try await checked.allOutput().utf8))
            #expect(report["ok"] == false)
            let found = report["checks"]?.array?.first { $0["check"] == "certificate" }
            #expect(found?["text"]?.string?.contains("expired 2021-01-01") == true)

            try await withServer(flags) { server in
                let expiry = "\nhokmd_tls_certificate_expiry_timestamp_seconds "
                let before = try await RawConnection.get("/metrics", port: server.adminPort).text
                #expect(before.contains("\(expiry)1609459200\n"))
                #expect(before.contains("\nhokmd_tls_failures_total 0\n"))
                // This request does not use TLS, so the handshake fails.
                _ = try await RawConnection.get("/", port: server.port)
                try put(.good)
                server.send(SIGHUP)
                while try await !server.errors.next(within: patience, "the reload")
                    .contains("certificate reloaded")
                {}
                let after = try await RawConnection.get("/metrics", port: server.adminPort).text
                #expect(after.contains("\(expiry)4891363200\n"))
                try await poll(until: "the failed handshake is counted") {
                    try await RawConnection.get("/metrics", port: server.adminPort).text.contains(
                        "\nhokmd_tls_failures_total 1\n")
                }
            }
        }

        @Test func `check finds a key that others may read, and a folder that is none`()
            async throws
        {
            let folder = try TemporaryFolder()
            let key = "\(folder.path)/cluster.key"
            let made = try await ServerProcess.spawn(["keygen", "--out", key])
            #expect(try await made.ended() == .exit(0))
            let flags = ["check", "--players", "127.0.0.1:0", "--key-file", key, "--state-dir"]
            let good = try await ServerProcess.spawn(flags + [folder.path])
            #expect(try await good.ended() == .exit(0))
            let file = try await ServerProcess.spawn(flags + [key])
            #expect(try await file.ended() == .exit(1))
            #expect(
                try await file.remainingErrors() == [
                    "hokmd: state folder: \(key): not a folder"
                ])
            // A run under another user can leave files that this user can't open. Root can open any
            // file, so the test uses a symbolic link to itself, which root can't open either.
            let promises = "\(folder.path)/promises"
            #expect(symlink(promises, promises) == 0)
            let closed = try await ServerProcess.spawn(flags + [folder.path])
            #expect(try await closed.ended() == .exit(1))
            #expect(
                try await closed.remainingErrors().first?
                    .hasPrefix("hokmd: state folder: \(promises): ") == true)
            #expect(unlink(promises) == 0)
            chmod(key, 0o640)
            let bad = try await ServerProcess.spawn(flags + [folder.path])
            #expect(try await bad.ended() == .exit(1))
            #expect(
                try await bad.remainingErrors() == [
                    "hokmd: key file: key file \(key): others may read it; restrict it with chmod 600 \(key)"
                ])
            let node = try await ServerProcess.spawn(["--key-file", key])
            #expect(try await node.ended() == .exit(78))
        }

        private func text(of path: String) -> String {
            guard let file = fopen(path, "r") else { return "" }
            defer { fclose(file) }
            var bytes = [UInt8](repeating: 0, count: 16_384)
            let count = fread(&bytes, 1, bytes.count, file)
            return String(decoding: bytes.prefix(count), as: UTF8.self)
        }

        private func write(_ text: String, to path: String) throws {
            let file = try #require(fopen(path, "w"))
            fputs(text, file)
            fclose(file)
        }
    }
}
