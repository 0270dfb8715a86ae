import Glibc
import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of two scalers, of which the active one is killed during an action.
    @Suite struct TakeOverTests {
        private let folder = Result { try TemporaryFolder() }

        private func policy(_ servers: ScriptedServers, min: Int) throws -> String {
            let file = "\(try folder.get().path)/policy.yaml"
            try writePolicy(
                to: file, limits: "{min: \(min), max: 6}",
                further: "provisioner: {type: command, command: \(servers.command)}")
            return file
        }

        /// The actions that the audit log recorded before they were carried out, with their
        /// reasons.
        private func actions(in audit: String) throws -> [String: String] {
            var found: [String: String] = [:]
            for line in lines(of: audit) {
                let entry = try JSONValue.parse(Array(line.utf8))
                guard entry["event"] == "scaling", let action = entry["action"]?.string else {
                    continue
                }
                #expect(found[action] == nil || entry["attempt"] != "1", "\(action) twice")
                found[action] = entry["reason"]?.string
            }
            return found
        }

        private func adminPort(of name: String, asking node: ClusterNode) async throws -> Int {
            let members = try JSONValue.parse(Array(try await node.page("/v1/members").utf8))
            let server = members["members"]?.array?.first { $0["node"] == .string(name) }
            return try #require(
                server?["admin"]?.string?.split(separator: ":").last.flatMap { Int($0) })
        }

        /// Each action is recorded once, except the one that was pending during the takeover: both
        /// scalers recorded it.
        private func expectEachActionOnce(
            of servers: ScriptedServers, before killed: String, after survivor: String
        ) throws {
            let before = try actions(in: killed)
            let after = try actions(in: survivor)
            let all = Set(before.keys).union(after.keys)
            #expect(all == Set((1...4).map { "launch:\(servers.name($0))" }))
            #expect(Set(before.keys).intersection(after.keys) == ["launch:\(servers.name(3))"])
            #expect(before["launch:\(servers.name(3))"] == after["launch:\(servers.name(3))"])
            #expect(
                after["launch:\(servers.name(4))"]?.contains(servers.name(1)) == true, "\(after)")
        }

        private func startScaler(_ name: String, join: ClusterNode? = nil, policy: String)
            async throws -> ClusterNode
        {
            try await ClusterNode.start(
                name, join: join, mode: "scaler", environment: ["HOKMD_DRY_RUN=false"],
                ["--policy", policy, "--audit-log", "\(folder.get().path)/\(name).log"])
        }

        @Test
        func `when the active scaler is killed in a launch, the other completes only that one`()
            async throws
        {
            let servers = try ScriptedServers()
            let file = try policy(servers, min: 2)
            let path = try folder.get().path
            try await withCluster { add in
                let other = try await startScaler("s1", policy: file)
                add(other)
                try await other.wait("listening", "admin=")
                // s2 becomes the active scaler, so no action may be pending when it starts.
                try await other.wait(until: "two servers are ready") {
                    try await other.metric(#"hokmd_scaler_instances{state="ready"}"#) == 2
                }
                let active = try await startScaler("s2", join: other, policy: file)
                add(active)
                try await active.wait("listening", "admin=")
                // With fewer voters, the cluster would not survive a scaler.
                try await active.wait("view installed", "serving=2", "voters=3")
                // s2 has the lower ID. Both name s1 only until s2 has the cluster's policy.
                try await active.wait(until: "s2 acts, with two servers that are ready") {
                    let (one, two) = (try await other.scaling(), try await active.scaling())
                    let shown = two["instances"]?.array ?? []
                    return one["acting"] == "s2" && two["acting"] == "s2" && shown.count == 2
                        && shown.allSatisfy { $0["state"] == "ready" }
                }

                try servers.hold()
                for node in [active, other] { node.forget() }
                _ = try policy(servers, min: 3)
                try await active.wait("scaling", "action=launch:\(servers.name(3))")
                try await poll(until: "the launch is under way") {
                    servers.calls.contains("launch \(servers.name(3)) ")
                }
                #expect(try await active.end(by: SIGKILL) == .signal(SIGKILL))
                try await other.wait("scaling", "action=launch:\(servers.name(3))")
                servers.resume()
                try await other.wait("view installed", "serving=3")
                #expect(servers.started.sorted() == (1...3).map(servers.name))

                let admin = try await adminPort(of: servers.name(2), asking: other)
                func told() async throws -> String? {
                    let scaling = try await RawConnection.get("/v1/scaling", port: admin).body
                    return try JSONValue.parse(Array(scaling.utf8))["acting"]?.string
                }
                try await poll(until: "a server knows who acts") { try await told() == other.name }

                // The other scaler knows the first two servers well enough to replace one, under a
                // new name.
                try await other.wait(forMetric: #"hokmd_scaler_instances{state="ready"}"#, toBe: 3)
                // That server may be the third voter beside the killed scaler.
                let forgotten = try await hokmd(["forget", "s2", "--admin", "127.0.0.1:\(admin)"])
                #expect(forgotten.ending == .exit(0), "\(forgotten.errors)")
                kill(try #require(servers.running[servers.name(1)]), SIGKILL)
                try await poll(until: "the next is started") { servers.started.count == 4 }
                #expect(servers.started.last == servers.name(4))
                try await other.wait(until: "three are ready again") {
                    try await other.metric(#"hokmd_scaler_instances{state="ready"}"#) == 3
                }
                #expect(servers.running.keys.sorted() == (2...4).map(servers.name))

                // The report now comes through another server, and no node repeats the outdated
                // one.
                #expect(try await told() == other.name)

                try expectEachActionOnce(
                    of: servers, before: "\(path)/\(active.name).log",
                    after: "\(path)/\(other.name).log")
                #expect(servers.calls.count { $0 == "launch \(servers.name(3)) " } == 2)
                #expect(servers.calls.count { $0 == "launch \(servers.name(4)) " } == 1)
            }
        }
    }
}
