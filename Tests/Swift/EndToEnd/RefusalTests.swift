import Glibc
import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that a node reports why the cluster doesn't admit it or gives it no rooms.
    @Suite struct RefusalTests {
        private static let isFast = ["--time-scale", "0.2"]

        private func start(
            _ name: String, join: ClusterNode? = nil, _ flags: [String]
        ) async throws -> ClusterNode {
            try await ClusterNode.start(
                name, join: join, environment: ["HOKMD_TESTING=1"], Self.isFast + flags)
        }

        /// Waits until `/readyz` gives a reason with all these words, and the alarm of this name
        /// has them too.
        private func expect(
            _ words: [String], alarm name: String, at node: ClusterNode,
            sourceLocation: SourceLocation = #_sourceLocation
        ) async throws {
            let port = try await node.waitForPort("admin")
            var last = ""
            do {
                try await poll(until: "the reason is named") {
                    let ready = try await RawConnection.get("/readyz", port: port)
                    last = ready.body
                    guard ready.status == 503, words.allSatisfy(ready.body.contains) else {
                        return false
                    }
                    let status = try await RawConnection.get("/v1/status", port: port).body
                    let alarms = try JSONValue.parse(Array(status.utf8))["alarms"]?.array ?? []
                    last += "\(alarms)"
                    return alarms.contains { alarm in
                        alarm["name"]?.string == name
                            && words.allSatisfy { alarm["text"]?.string?.contains($0) == true }
                    }
                }
            } catch {
                Issue.record("\(words) \(name): \(last)", sourceLocation: sourceLocation)
                throw error
            }
        }

        /// Copies a state folder. A running node replaces its files, so one may disappear before it
        /// is copied; then the copy is repeated.
        private func copy(_ folder: String, to other: String) async throws {
            try await poll(until: "\(folder) is copied") {
                let copy = try await ServerProcess.spawn(
                    ["-aT", folder, other], program: "/bin/cp")
                return try await copy.ended() == .exit(0)
            }
        }

        @Test func `a copy of a node's state names the original that still runs`() async throws {
            let folder = try TemporaryFolder()
            let (state, other) = ("\(folder.path)/state", "\(folder.path)/copy")
            try await withCluster { add in
                let first = try await start("s1", [])
                add(first)
                let original = try await start("s2", join: first, ["--state-dir", state])
                add(original)
                try await original.wait("view installed", "serving=2")
                try await copy(state, to: other)

                let twin = try await start("s2", ["--state-dir", other])
                add(twin)
                try await expect(["name taken", original.gossip], alarm: "name_taken", at: twin)
                // The copy ends without a signal.
                #expect(try await twin.end(by: 0) == .exit(69))

                // Under another name the copy is a new member.
                let renamed = try await start("s3", join: first, ["--state-dir", other])
                add(renamed)
                try await first.wait("view installed", "serving=3")
                _ = try await renamed.end(by: SIGTERM)

                // Once the original has failed, the copy takes its place.
                try await copy(state, to: other + "2")
                _ = try await original.end(by: SIGKILL)
                first.forget()
                try await first.wait("member", "node=s2", "status=failed")
                let replacement = try await start("s2", ["--state-dir", other + "2"])
                add(replacement)
                try await first.wait("view installed", "serving=2")
            }
        }

        @Test func `a newcomer says which seed refuses it, and why others do not answer`()
            async throws
        {
            let folder = try TemporaryFolder()
            for name in ["key", "other"] {
                let keygen = try await hokmd(["keygen", "--out", "\(folder.path)/\(name)"])
                #expect(keygen.ending == .exit(0))
            }
            let key = ["--key-file", "\(folder.path)/key"]
            try await withCluster { add in
                let first = try await start("s1", key)
                add(first)
                let seed = first.gossip
                let outsider = try await start(
                    "x1", join: first, ["--key-file", "\(folder.path)/other"])
                add(outsider)
                try await expect(["\(seed) refuses", "key"], alarm: "refused", at: outsider)
                let foreigner = try await start("x2", join: first, key + ["--cluster", "other"])
                add(foreigner)
                try await expect(["\(seed) refuses", "name"], alarm: "refused", at: foreigner)
                let lonely = try await start("x3", key + ["--join", "127.0.0.1:1"])
                add(lonely)
                try await expect(
                    ["nothing listens at 127.0.0.1:1"], alarm: "no_cluster", at: lonely)

                let port = try #require(seed.split(separator: ":").last)
                let elsewhere = key + ["--gossip", "127.0.0.3:\(port)"]
                let twin = try await start(
                    "x4", join: first, elsewhere + ["--advertise", "127.0.0.1"])
                add(twin)
                try await expect([seed, "advertise"], alarm: "refused", at: twin)
                _ = try await twin.end(by: SIGKILL)
                let hidden = try await start(
                    "x5", join: first, elsewhere + ["--advertise", "127.0.0.9"])
                add(hidden)
                try await expect(["127.0.0.9:\(port)", "advertise"], alarm: "refused", at: hidden)
            }
        }

        @Test func `a member whose key file was exchanged doesn't ask for more voters`()
            async throws
        {
            let folder = try TemporaryFolder()
            for name in ["key", "other"] {
                let keygen = try await hokmd(["keygen", "--out", "\(folder.path)/\(name)"])
                #expect(keygen.ending == .exit(0))
            }
            let state = ["--state-dir", "\(folder.path)/state"]
            try await withCluster { add in
                let first = try await start("s1", ["--key-file", "\(folder.path)/key"])
                add(first)
                let second = try await start(
                    "s2", join: first, state + ["--key-file", "\(folder.path)/key"])
                add(second)
                try await second.wait("view installed", "serving=2")
                _ = try await second.end(by: SIGKILL)
                let changed = try await start("s2", state + ["--key-file", "\(folder.path)/other"])
                add(changed)
                try await expect(["\(first.gossip) refuses"], alarm: "refused", at: changed)
            }
        }

        @Test func `a server with an unreachable link port names the peer that can't connect`()
            async throws
        {
            try await withCluster { add in
                let first = try await start("s1", [])
                add(first)
                // Other nodes expect its link port at the address of its gossip port.
                let second = try await start(
                    "s2", join: first, ["--gossip", "127.0.0.3:0", "--link", "127.0.0.1:0"])
                add(second)
                try await expect(["s1 can't reach", "127.0.0.3"], alarm: "unlinked", at: second)
            }
        }
    }
}
