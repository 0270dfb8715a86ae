import Glibc
import JSON
import Load
import Mocks
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of the nodes that store results and post events, and of their commands.
    @Suite struct Deliveries {
        private let site: MockSite
        private let office: SiteOffice

        init() async throws {
            site = try await MockSite()
            office = try SiteOffice(endpoint: site)
        }

        /// Orders and cancels matches, which gives each a result.
        private func cancel(_ ids: [String]) async throws {
            for id in ids {
                try await office.order(id)
                try await office.ask("DELETE", "/v1/matches/\(id)")
            }
        }

        /// The `data` of the events of a type, from a request on.
        private func events(_ type: String, from first: Int = 0) throws -> [JSONValue] {
            try site.posts.dropFirst(first).map { try JSONValue.parse($0.body) }
                .filter { $0["type"]?.string == type }.compactMap { $0["data"] }
        }

        private func results(from first: Int = 0) throws -> [String] {
            try events("match.ended", from: first).compactMap { $0["id"]?.string }.sorted()
        }

        private func webhooks(_ words: String..., at node: Node) async throws -> String {
            let admin = try #require(node.address(of: "admin"))
            let (ending, output, errors) = try await hokmd(
                ["webhooks"] + words + ["--admin", admin])
            return ending == .exit(0) ? output : "failed: \(errors.joined())"
        }

        private func waitForReplicas(_ names: [String], undelivered: Int) async throws {
            try await poll(until: "\(names) have \(undelivered) undelivered events") {
                let replicas = try await office.ask("GET", "/v1/webhooks")["keepers"]?.array ?? []
                return replicas.compactMap { $0["node"]?.string } == names
                    && replicas.count { $0["role"] == "sender" } == 1
                    && replicas.allSatisfy {
                        $0["undelivered"]?.int == undelivered && $0["role"] != "copying"
                    }
            }
        }

        private func senderName() async throws -> String? {
            let replicas = try await office.ask("GET", "/v1/webhooks")["keepers"]?.array
            return replicas?.first { $0["role"] == "sender" }?["node"]?.string
        }

        /// Lists all results, and asks the nodes in turn for pages of two. The primary answers.
        private func list(at nodes: [Node]) async throws -> [String] {
            var (ids, cursor) = ([String](), "")
            repeat {
                let node = nodes[ids.count / 2 % nodes.count]
                let page = try await AdminPort.ask("/v1/matches?limit=2&cursor=\(cursor)", node)
                let primary = try await senderName()
                try #require(page["answered_by"]?.string == primary, "\(page)")
                ids += page["matches"]?.array?.compactMap { $0["result"]?["id"]?.string } ?? []
                cursor = page["cursor"]?.string ?? ""
            } while !cursor.isEmpty
            return ids
        }

        @Test func `undelivered results outlive a crash, and an operator can send them again`()
            async throws
        {
            try await site.goDown()
            try await withFleet(flags: office.flags) { fleet in
                var node = try await fleet.start(.all)
                try await office.use([node])
                try await cancel(["a", "b", "c"])
                try await waitForReplicas(["a1"], undelivered: 3)
                #expect(try await webhooks("test", at: node).contains("a1: cannot connect"))
                #expect(try await webhooks("status", at: node).contains("Connection refused"))
                #expect(try await node.total("hokmd_webhook_undelivered_events") == 3)

                try await fleet.crash([node])
                try await site.comeUp()
                node = try await fleet.restart(node)
                try await waitForReplicas(["a1"], undelivered: 0)
                #expect(try results() == ["a", "b", "c"])

                #expect(try await webhooks("resend", at: node) == "a1 sends 0 events again\n")
                #expect(try await webhooks("resend", "d", at: node).contains("no result of 'd'"))
                _ = try await webhooks("resend", "b", at: node)
                try await poll(until: "the end of a fourth request") {
                    try await node.total("hokmd_webhook_requests_total") == 4
                }
                #expect(try results(from: 3) == ["b"])
                _ = try await webhooks("resend", "--since", "1h", at: node)
                try await poll(until: "all again") { try results(from: 4) == ["a", "b", "c"] }
                #expect(Set(site.posts.map { [Array($0.id.utf8), $0.body] }).count == 3)
                #expect(try await webhooks("test", at: node).contains("accepted"))
                #expect(try events("test") == [["node": "a1"]])
                for query in ["limit=0", "since=soon", "cursor=a"] {
                    #expect(
                        try await AdminPort.ask("/v1/matches?\(query)", node)["error"] == "invalid")
                }
            }
        }

        @Test func `the results outlive their sender, a damaged file and a handover`() async throws
        {
            let ids = ["a", "b", "c", "d", "e"]
            site.behave { $0 <= 2 ? .accept : .status(503) }
            try await withFleet(flags: office.flags) { fleet in
                // The server has no disk, and the replicas that come later get the history.
                let first = try await fleet.start(.balancer)
                let server = try await fleet.start(.server, hasDisk: false)
                try await office.use([server])
                try await cancel(["a", "b"])
                try await waitForReplicas(["b1"], undelivered: 0)
                try await cancel(["c", "d", "e"])
                try await fleet.start(balancers: 2)
                try await waitForReplicas(["b1", "b2", "b3"], undelivered: 3)
                #expect(try await list(at: fleet.balancers) == ids)
                #expect(
                    try await AdminPort.ask("/v1/matches", server)["matches"]?.array?.count == 5)

                let name = try await senderName()
                let sender = fleet.balancers.first { $0.name == name } ?? first
                try await fleet.crash([sender])
                let refused = site.posts.count
                site.behave { _ in .accept }
                try await poll(until: "another replica has sent the rest") {
                    try Set(results(from: refused)) == ["c", "d", "e"]
                }

                truncate("\(fleet.folder)/\(sender.name)/store.db", 5_000)
                unlink("\(fleet.folder)/\(sender.name)/store.db-wal")
                let repaired = try await fleet.restart(sender)
                try await waitForReplicas(["b1", "b2", "b3"], undelivered: 0)
                #expect(try await list(at: [repaired]) == ids)
                #expect(
                    try await repaired.alarms.contains { $0.contains("store.db is truncated") })

                let upgrade = try await hokmd(["upgrade", "--pid", "\(repaired.child.pid)"])
                let successor = upgrade.output.split(separator: " ").drop { $0 != "process" }
                    .dropFirst().first.flatMap { pid_t($0.dropLast()) }
                let pid = try #require(successor, "\(upgrade)")
                defer { kill(pid, SIGKILL) }
                try await cancel(["f"])
                try await waitForReplicas(["b1", "b2", "b3"], undelivered: 0)
                #expect(try await list(at: [repaired]) == ids + ["f"])
                #expect(!repaired.hasLogged("results not written"))
            }
        }

        @Test func `a webhook-url that no replica has raises an alarm`() async throws {
            try await withFleet { fleet in
                let replica = try await fleet.start(.all)
                let balancer = try await fleet.start(.balancer, hasDisk: false)
                try await fleet.waitForStableView()
                try await fleet.stop([balancer])
                // This is an edit, which the replica uses only after a restart.
                try await fleet.start(
                    .balancer, name: balancer.name, hasDisk: false, flags: office.flags)
                try await poll(until: "the alarm") {
                    try await replica.alarms.contains { $0.hasPrefix("b1: A webhook-url is set") }
                }
                #expect(
                    try await webhooks("test", at: replica).contains("no node with a state-dir"))
                #expect(access("\(fleet.folder)/a1/results.db", F_OK) != 0)
            }
        }

        @Test func `alarms and scalings reach the site once`() async throws {
            let folder = try TemporaryFolder()
            try writePolicy(to: "\(folder.path)/policy.yaml", limits: "{min: 1, max: 1}")
            let node = try await ClusterNode.startScaling(
                office.flags + [
                    "--policy", "\(folder.path)/policy.yaml", "--state-dir", "\(folder.path)/state",
                    "--webhook-events", "alarm", "--webhook-events", "scaling",
                ])
            func states() throws -> [String] {
                try events("alarm").filter { $0["name"] == "webhook_secret_refused" }
                    .compactMap { $0["state"]?.string }
            }
            do {
                try await poll(until: "a launch") { try !events("scaling").isEmpty }
                try write("no secret\n", to: office.secretFile, mode: 0o600)
                try await poll(until: "the alarm") { try states() == ["raised"] }
                let check = try await hokmd(["check", "--state-dir", folder.path] + office.flags)
                #expect(check.ending != .exit(0) && check.output.contains("webhook secrets"))
                try write(office.secret.line, to: office.secretFile, mode: 0o600)
                try await poll(until: "its end") { try states() == ["raised", "ended"] }
                let launches = try events("scaling").map {
                    [$0["action"], $0["subject"], $0["outcome"]]
                }
                #expect(launches == [["launch", "auto-1", "done"]])
                #expect(site.posts.allSatisfy { $0.isSigned(with: office.secret) })
            } catch { Issue.record(error) }
            // SIGINT also ends the launched server.
            #expect(try await node.end(by: SIGINT) == .exit(0))
            withExtendedLifetime(folder) {}
        }
    }
}
