import Glibc
import Load
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of the program under the conditions of a container: in its own namespaces, with few
    /// other files on the disk.
    @Suite(.enabled("needs root and namespaces") { await VirtualNetwork.isAllowed })
    struct ContainerTests {
        /// Hides the system's time zones, then runs the program.
        private let withoutZones = [
            "/usr/bin/unshare", "--mount", "/bin/sh", "-c",
            "mount -t tmpfs none /usr/share/zoneinfo && exec \"$@\"", "-", ServerProcess.binary,
        ]

        @Test func `a scaler without time zones starts, unless its policy needs one`() async throws
        {
            let node = try await ClusterNode.start(
                "z1", mode: "all", through: Array(withoutZones.dropLast()),
                ["--players", "127.0.0.1:0"])
            try await node.wait("listening", "players=")
            #expect(try await node.end(by: SIGTERM) == .exit(0))

            let folder = try TemporaryFolder()
            let path = "\(folder.path)/policy.yaml"
            let file = try #require(fopen(path, "w"))
            fputs(
                """
                apiVersion: hokmd/v1
                kind: ScalingPolicy
                policy: evening
                capacity: {playersPerInstance: 150}
                policies:
                  evening:
                    chain:
                    - {id: weekend, use: {fixed: 3}, schedule: {cron: "0 16 * * 5", duration: 8h, timezone: Asia/Tehran}}
                    - {id: default, use: {fixed: 2}}

                """, file)
            fclose(file)
            let refused = try await ServerProcess.spawn(
                Array(withoutZones.dropFirst()) + ["--mode", "scaler", "--policy", path],
                program: withoutZones[0])
            #expect(try await refused.ended() == .exit(78))
            let reason =
                "hokmd: \(path):8:93: this machine has no time zones, and 'Asia/Tehran' is one: "
                + "install the package tzdata"
            #expect(try await refused.remainingErrors().last == reason)
        }

        @Test func `commands reach a node with mounted secrets and TLS on all addresses`()
            async throws
        {
            let folder = try TemporaryFolder()
            let path = folder.path
            #expect(try await hokmd(["keygen", "--out", "\(path)/key"]).ending == .exit(0))
            try write("0123456789abcdef\n", to: "\(path)/token")
            try write(TestCertificate.good.pem + TestCertificate.good.key, to: "\(path)/tls")
            for name in ["key", "token", "tls"] {
                try #require(chown("\(path)/\(name)", 0, 10001) == 0)
                try #require(chmod("\(path)/\(name)", 0o440) == 0)
            }
            try write(
                """
                admin: 0.0.0.0:7802
                admin-token-file: \(path)/token
                key-file: \(path)/key
                tls-cert: \(path)/tls
                tls-key: \(path)/tls
                players-tls: false
                """, to: "\(path)/hokmd.yaml")
            let environment = ["HOKMD_CONFIG=\(path)/hokmd.yaml", "HOKMD_ADMIN="]
            let ownNetwork = [
                "/usr/bin/unshare", "--net", "/bin/sh", "-c", "ip link set lo up; exec \"$@\"", "-",
            ]
            try await withCluster { add in
                let balancer = try await ClusterNode.start(
                    "b1", mode: "balancer", environment: environment, through: ownNetwork)
                add(balancer)
                try await balancer.wait("listening", "admin=")
                let inside = ["/usr/bin/nsenter", "--net=/proc/\(balancer.process.pid)/ns/net"]
                func status(_ flags: String...) async throws -> (ServerProcess.Ending, String) {
                    let process = try await ServerProcess.spawn(
                        [inside[1], ServerProcess.binary, "status"] + flags,
                        environment: environment, program: inside[0])
                    return (try await process.ended(), try await process.allOutput())
                }
                #expect(try await status("--json").1.contains(#""self":"b1""#))
                // A balancer is not ready without a server.
                let (ending, report) = try await status("--ready", "--json")
                #expect(ending == .exit(1) && report.hasPrefix(#"{"ready":false,"reason":""#))
                #expect(try await status("--ready", "--admin", "127.0.0.1:1").0 == .exit(1))
                add(
                    try await ClusterNode.start(
                        "s1", join: balancer, through: inside, ["--key-file", "\(path)/key"]))
                try await poll(until: "the balancer is ready") {
                    try await status("--ready", "--admin", "127.0.0.1:7802").0 == .exit(0)
                }
                let browser = try await ServerProcess.spawn(
                    [inside[1], "curl", "-fso", "/dev/null", "http://127.0.0.1:8080/"],
                    program: inside[0])
                #expect(try await browser.ended() == .exit(0))
            }
        }

        @Test func `a node without a key starts and launches a server where tmp is read-only`()
            async throws
        {
            let script =
                "mount --rbind /tmp /tmp && mount -o remount,bind,ro /tmp && "
                + "mount -t tmpfs none /dev/shm && exec \"$@\""
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "r1", mode: "all", environment: ["XDG_RUNTIME_DIR=", "HOKMD_DRY_RUN=false"],
                    through: asFirstProcess + ["/bin/sh", "-c", script, "-"],
                    ["--players", "127.0.0.1:0", "--cluster", "read-only", "--capacity", "100"])
                add(node)
                try await node.wait("view installed", "serving=3")
            }
        }

        /// Runs the program as process 1 of a PID namespace. If the test fails, all processes there
        /// end with this one.
        private let asFirstProcess = [
            "/usr/bin/unshare", "--pid", "--fork", "--mount-proc", "--kill-child",
        ]

        @Test func `a node starts where a crash left a draft of the machine's key behind`()
            async throws
        {
            let folder = try TemporaryFolder()
            try write("", to: "\(folder.path)/hokmd-\(getuid())-hokm.key.1", mode: 0o600)
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "p1", mode: "all", environment: ["XDG_RUNTIME_DIR=\(folder.path)"],
                    through: asFirstProcess, ["--players", "127.0.0.1:0"])
                add(node)
                try await node.wait("listening", "players=")
            }
        }

        @Test func `as process 1 a node reaps orphans, runs its scripts, and ends on SIGINT`()
            async throws
        {
            let (folder, servers) = (try TemporaryFolder(), try ScriptedServers())
            let policy = "\(folder.path)/policy.yaml"
            try writePolicy(
                to: policy, limits: "{min: 1, max: 2}",
                further: "provisioner: {type: command, command: \(servers.command)}")
            let node = try await ClusterNode.start(
                "p1", mode: "all", environment: ["HOKMD_DRY_RUN=false"], through: asFirstProcess,
                ["--players", "127.0.0.1:0", "--policy", policy])
            do {
                try await node.wait("view installed", "serving=2")
                let first = try #require(children(of: node.process.pid).first)
                // The script that started the server has ended, so process 1 is now the server's
                // parent.
                let orphan = try #require(children(of: first).first)
                node.forget()
                kill(orphan, SIGKILL)
                // A zombie would still receive signals.
                try await poll(until: "the orphan is reaped") { kill(orphan, 0) != 0 }
                // If the exit status of its scripts got lost, the scaler would launch no other
                // server.
                try await node.wait("scaling", "action=launch:\(servers.name(2))")
                try await node.wait("view installed", "serving=2")
                kill(first, SIGINT)
                #expect(try await node.process.ended() == .exit(0))
            } catch {
                node.process.send(SIGKILL)
                throw error
            }
        }

        @Test func `as process 1 the program ends on SIGTERM while it starts`() async throws {
            let folder = try TemporaryFolder()
            // The start waits for the content of this file.
            let path = "\(folder.path)/hokmd.yaml"
            try #require(mkfifo(path, 0o600) == 0)
            let process = try await ServerProcess.spawn(
                Array(asFirstProcess.dropFirst()) + [ServerProcess.binary, "--config", path],
                program: asFirstProcess[0])
            do {
                var descriptor: CInt = -1
                try await poll(until: "the configuration is being read") {
                    descriptor = open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC)
                    return descriptor >= 0
                }
                defer { close(descriptor) }
                kill(try #require(children(of: process.pid).first), SIGTERM)
                #expect(try await process.ended() == .exit(128 + SIGTERM))
            } catch {
                process.send(SIGKILL)
                throw error
            }
        }

        /// The processes that this one's main thread started or inherited.
        private func children(of pid: pid_t) -> [pid_t] {
            lines(of: "/proc/\(pid)/task/\(pid)/children").first?.split(separator: " ")
                .compactMap { pid_t($0) } ?? []
        }
    }
}
