import Glibc
import JSON
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of a scaler whose servers are processes on the same machine, as with `make run`.
    @Suite struct ScalingTests {
        private let folder = Result { try TemporaryFolder() }

        private func policy(_ limits: String, players: Int = 1_000) throws -> String {
            let file = "\(try folder.get().path)/policy.yaml"
            try writePolicy(
                to: file, limits: limits, players: players,
                buffer: "{of: players, free: 1, hold: 0s}")
            return file
        }

        @Test
        func `servers come, one that dies is replaced, the file is followed, and none is left`()
            async throws
        {
            let file = try policy("{min: 2, max: 5}")
            try await withCluster { add in
                let node = try await ClusterNode.startScaling(["--policy", file])
                add(node)
                let scope = "hokm of \(node.process.pid)@"
                // This node and two launched servers.
                try await node.wait("view installed", "serving=3")
                try await node.wait(forMetric: #"hokmd_scaler_instances{state="ready"}"#, toBe: 2)
                let first = Instances.of(scope: scope)
                #expect(first.keys.sorted() == ["auto-1", "auto-2"])

                node.forget()
                kill(try #require(first["auto-1"]), SIGKILL)
                try await node.wait("member", "status=failed", "node=auto-1")
                try await node.wait("scaling", "action=launch:auto-3")
                _ = try await Instances.wait(scope: scope) {
                    $0.keys.sorted() == ["auto-2", "auto-3"]
                }
                try await node.wait("view installed", "serving=3")

                node.forget()
                _ = try policy("{min: 3, max: 5}")
                try await node.wait("policy loaded")
                try await node.wait("view installed", "serving=4")
                try await node.wait(forMetric: #"hokmd_scaler_instances{state="ready"}"#, toBe: 3)
                #expect(Instances.of(scope: scope).count == 3)

                node.forget()
                _ = try policy("{min: 3, mux: 5}")
                let refusal = try await node.wait("policy refused")
                #expect(refusal.contains("policy.yaml:4:18"), "\(refusal)")
                var shown = JSONValue.null
                try await node.wait(until: "the report has the refusal and three servers") {
                    shown = try await node.scaling()
                    return shown["policy"]?["refusal"]?.string?.contains("'mux'") == true
                        && shown["instances"]?.array?.count == 3
                }
                #expect(shown["acting"] == "n0")
                let reason = shown["decisions"]?[0]?["reason"]?.string ?? ""
                #expect(reason.contains("3"), "\(reason)")

                node.forget()
                _ = try policy("{min: 2, max: 5}")
                try await node.wait("policy loaded")
                try await node.wait("scaling", "action=drain:auto-4")
                let rest = try await Instances.wait(scope: scope) { $0.count == 2 }
                #expect(rest["auto-4"] == nil, "the newest of those without rooms goes")
                try await node.wait("member", "status=left", "node=auto-4")

                #expect(try await node.end(by: SIGTERM) == .exit(0))
                #expect(Instances.of(scope: scope).isEmpty)
            }
        }

        @Test
        func `launched servers survive SIGTERM as processes named hokmd, and end after SIGINT`()
            async throws
        {
            let file = try policy("{min: 2, max: 5}")
            let state = "\(try folder.get().path)/state"
            let scope = "hokm in \(state)"
            defer { for pid in Instances.of(scope: scope).values { kill(pid, SIGKILL) } }
            try await withCluster { add in
                let flags = ["--policy", file, "--state-dir", state]
                let node = try await ClusterNode.startScaling(flags)
                add(node)
                try await node.wait("view installed", "serving=3")
                let launched = Instances.of(scope: scope)
                #expect(launched.count == 2)
                for pid in launched.values {
                    #expect(lines(of: "/proc/\(pid)/comm") == ["hokmd"])
                    #expect(lines(of: "/proc/\(pid)/cmdline").first?.hasPrefix("hokmd\0") == true)
                }
                #expect(try await node.end(by: SIGTERM) == .exit(0))
                #expect(Instances.of(scope: scope) == launched)
                let line = try await node.wait("launched servers keep running")
                for pid in launched.values { #expect(line.contains("(pid \(pid))")) }

                let again = try await ClusterNode.startScaling(flags)
                add(again)
                try await again.wait("view installed", "serving=3")
                #expect(Instances.of(scope: scope) == launched)
                #expect(try await again.end(by: SIGINT) == .exit(0))
                #expect(Instances.of(scope: scope).isEmpty)
            }
        }

        @Test func `SIGINT ends the launched servers of a node whose scaler has not started`()
            async throws
        {
            let file = try policy("{min: 1, max: 5}")
            let state = "\(try folder.get().path)/state"
            let scope = "hokm in \(state)"
            defer { for pid in Instances.of(scope: scope).values { kill(pid, SIGKILL) } }
            try await withCluster { add in
                let flags = ["--policy", file, "--state-dir", state]
                let node = try await ClusterNode.startScaling(flags)
                add(node)
                try await node.wait("view installed", "serving=2")
                #expect(try await node.end(by: SIGTERM) == .exit(0))
                #expect(Instances.of(scope: scope).count == 1)

                #expect(try policy("{min: many}") == file)
                #expect(unlink("\(state)/configuration") == 0)
                let again = try await ClusterNode.startScaling(flags)
                add(again)
                try await again.wait("policy refused")
                #expect(try await again.end(by: SIGINT) == .exit(0))
                #expect(Instances.of(scope: scope).isEmpty)
            }
        }

        @Test func `servers scale with the players, and remaining players notice nothing`()
            async throws
        {
            let file = try policy("{min: 1, max: 6, maxUp: 6, maxDown: 6}", players: 2)
            try await withCluster { add in
                let node = try await ClusterNode.startScaling(["--policy", file])
                add(node)
                let scope = "hokm of \(node.process.pid)@"
                try await node.wait("view installed", "serving=2")

                let port = try await node.waitForPort("players")
                let mailbox = Mailbox<ProtocolClient.Arrival>()
                var clients: [ProtocolClient] = []
                for index in 0..<6 {
                    let client = try await ProtocolClient.connect(
                        port: port, as: index, into: mailbox)
                    client.send(["type": "create", "id": 1, "name": "Ada"])
                    clients.append(client)
                }
                var joined: Set<Int> = []
                while joined.count < 6 {
                    let arrival = try await mailbox.next()
                    if case .message(let message) = arrival.incoming, message["type"] == "joined" {
                        joined.insert(arrival.connection)
                    }
                }
                // Six players and one free place, with two players per server. This node is one of
                // the four servers.
                _ = try await Instances.wait(scope: scope) { $0.count == 3 }
                try await node.wait("view installed", "serving=4")

                for client in clients[..<4] { client.send(["type": "leave", "id": 2]) }
                _ = try await Instances.wait(scope: scope) { $0.count == 1 }
                for client in clients[4...] { client.send(["type": "say", "id": 3, "text": "hi"]) }
                var heard: Set<Int> = []
                while heard.count < 2 {
                    let arrival = try await mailbox.next()
                    guard arrival.connection >= 4 else { continue }
                    guard case .message(let message) = arrival.incoming else {
                        Issue.record("\(arrival.incoming)")
                        break
                    }
                    if message["re"] == 3 {
                        #expect(message["type"] == "ok", "\(message)")
                        heard.insert(arrival.connection)
                    }
                }
                for client in clients[4...] { client.drop() }
                #expect(try await node.end(by: SIGTERM) == .exit(0))
                #expect(Instances.of(scope: scope).isEmpty)
            }
        }

        @Test func `without a state directory servers go with a scaler that is killed`()
            async throws
        {
            let file = try policy("{min: 2, max: 5}")
            try await withCluster { add in
                let node = try await ClusterNode.startScaling(["--policy", file])
                add(node)
                let scope = "hokm of \(node.process.pid)@"
                try await node.wait("view installed", "serving=3")
                _ = try await node.end(by: SIGKILL)
                _ = try await Instances.wait(scope: scope, until: \.isEmpty)
            }
        }

        @Test func `with a state directory servers stay, and the restarted scaler finds them`()
            async throws
        {
            let file = try policy("{min: 2, max: 5}")
            let state = "\(try folder.get().path)/state"
            let scope = "hokm in \(state)"
            defer { for pid in Instances.of(scope: scope).values { kill(pid, SIGKILL) } }
            try await withCluster { add in
                let flags = ["--policy", file, "--state-dir", state]
                let node = try await ClusterNode.startScaling(flags)
                add(node)
                try await node.wait("view installed", "serving=3")
                let before = Instances.of(scope: scope)
                #expect(before.count == 2)
                #expect(try await node.end(by: SIGTERM) == .exit(0))
                #expect(Instances.of(scope: scope) == before)

                let again = try await ClusterNode.startScaling(flags)
                add(again)
                try await again.wait("listening", "admin=")
                try await again.wait(until: "the scaler acts, with what it found") {
                    let shown = try await again.scaling()
                    return shown["acting"] == "n0" && shown["instances"]?.array?.count == 2
                }
                #expect(Instances.of(scope: scope) == before)
                _ = try await again.end(by: SIGTERM)
            }
            #expect(Instances.of(scope: scope).count == 2)
        }

        @Test func `a scaler ends when it is told to, also while a launch takes its time`()
            async throws
        {
            let servers = try ScriptedServers()
            try servers.hold()
            let file = "\(try folder.get().path)/policy.yaml"
            try writePolicy(
                to: file, limits: "{min: 1, max: 2}",
                further: "provisioner: {type: command, command: \(servers.command)}")
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "s1", mode: "scaler", environment: ["HOKMD_DRY_RUN=false"], ["--policy", file])
                add(node)
                try await poll(until: "the launch is under way") {
                    servers.calls.contains { $0.hasPrefix("launch auto-") }
                }
                #expect(try await node.end(by: SIGTERM, within: .seconds(30)) == .exit(0))
            }
        }

        @Test func `a policy with an error ends the start of a scaler, and says where it is`()
            async throws
        {
            let file = try policy("{min: 9, max: 5}")
            let process = try await ServerProcess.spawn(["--mode", "scaler", "--policy", file])
            #expect(try await process.ended() == .exit(78))
            let errors = try await process.remainingErrors()
            #expect(errors.last == "hokmd: \(file):4:15: min 9 is above max 5")
        }
    }
}
