import Glibc
import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that every admin port answers for the scalers and for the other nodes.
    @Suite struct ForwardingTests {
        private let folder = Result { try TemporaryFolder() }

        private func startScaler(_ name: String, join: ClusterNode) async throws -> ClusterNode {
            let file = "\(try folder.get().path)/\(name).yaml"
            try write(
                """
                apiVersion: hokmd/v1
                kind: ScalingPolicy
                policy: calm
                limits: {min: 1, max: 2}
                capacity: {playersPerInstance: 100}
                cost: {currency: EUR, pricePerInstanceHour: 0.1, fixedPerHour: 0.5}
                policies: {calm: {fixed: 1}, busy: {fixed: 2}}

                """, to: file)
            return try await ClusterNode.start(
                name, join: join, mode: "scaler", ["--policy", file])
        }

        @Test func `a balancer answers from the acting scaler, and from the standby after a kill`()
            async throws
        {
            try await withCluster { add in
                let server = try await ClusterNode.start("s1")
                add(server)
                let balancer = try await ClusterNode.start(
                    "b1", join: server, mode: "balancer", ["--players", "127.0.0.1:0"])
                add(balancer)
                try await checkWithoutScaler(balancer)

                var scalers: [ClusterNode] = []
                for name in ["sc1", "sc2"] {
                    scalers.append(try await startScaler(name, join: server))
                    scalers.last.map(add)
                }
                // The first name has the lower ID.
                let (acting, standby) = (scalers[0], scalers[1])
                try await standby.wait("scaler runs")
                try await acting.wait(for: "/v1/scaling") { $0["acting"]?.string == acting.name }
                try await checkRoutes(of: [server, balancer, standby], acting: acting)
                try await checkSwitch(through: balancer)
                try await standby.wait(for: "/v1/scaling") { $0["override"]?["policy"] == "busy" }

                #expect(try await acting.end(by: SIGKILL) == .signal(SIGKILL))
                try await balancer.wait(for: "/v1/history?range=35d", from: standby)
                try await checkTimeline(of: standby, through: balancer, failed: acting)

                #expect(try await server.end(by: SIGKILL) == .signal(SIGKILL))
                try await balancer.wait(for: "/v1/history?range=7d") {
                    $0["reason"]?.string?.hasPrefix("\(standby.name) is out of reach") ?? false
                }
                try await balancer.wait(for: "/v1/history?range=live", from: balancer)
            }
        }

        private func checkWithoutScaler(_ node: ClusterNode) async throws {
            try await node.wait(for: "/v1/costs?days=1") { $0["error"] == "no_scaler" }
            try await node.wait(for: "/v1/nodes/s9/history") { $0["error"] == "not_found" }
            #expect(try await node.command("cost").contains("no scaler runs"))
            // The node must keep this event until there are scalers.
            #expect(
                try await node.command("announce", "early", "--operator", "ops") == "announced\n")
        }

        private func checkRoutes(of nodes: [ClusterNode], acting: ClusterNode) async throws {
            for node in nodes {
                for other in nodes + [acting] {
                    try await node.wait(for: "/v1/nodes/\(other.name)/history", from: other)
                }
                for route in ["history", "events", "costs", "policies", "scaling?changes=1"] {
                    try await node.wait(for: "/v1/\(route)", from: acting)
                }
                try await node.wait(for: "/v1/events?kind=odd") { $0["error"] == "invalid" }
            }
        }

        private func checkSwitch(through node: ClusterNode) async throws {
            try await poll(until: "the scaler refuses an unknown policy") {
                try await node.command("policy", "switch", "odd").contains("odd")
            }
            let late = try await node.command("policy", "switch", "busy", "--until", "2020-01-01")
            #expect(late.contains("in the past"))
            for (arguments, policy) in [
                (["busy"], "busy"), (["--back"], "calm"), (["busy", "--until", "1h"], "busy"),
            ] {
                try await poll(until: "the switch \(arguments) is done") {
                    try await !node.command(["policy", "switch"] + arguments).hasPrefix("hokmd: ")
                }
                try await node.wait(for: "/v1/scaling") { $0["policy"]?["name"]?.string == policy }
            }
            try await poll(until: "the costs name the policy in force") {
                let lines = try await node.command("cost").split(separator: "\n")
                return lines.contains { $0.contains("12.00 EUR a day") }
                    && lines.contains { $0.hasPrefix("busy") && $0.hasSuffix("in force") }
            }
        }

        private func checkTimeline(
            of scaler: ClusterNode, through node: ClusterNode, failed: ClusterNode
        ) async throws {
            for observer in [scaler, node] {
                try await observer.wait(for: "/v1/nodes/\(failed.name)/history?range=live") {
                    $0["reason"]?.string == "\(failed.name) has failed"
                }
            }
            try await node.wait(for: "/v1/events?range=live") { answer in
                let events = answer["events"]?.array ?? []
                let early = events.filter { $0["text"]?.string?.contains("early") ?? false }
                let failures = events.filter { $0["kind"] == "failure" }
                return early.map { [$0["by"], $0["claimed"]] } == [["ops", true]]
                    && failures.contains { $0["text"]?.string?.contains(failed.name) ?? false }
            }
        }
    }
}

extension ClusterNode {
    /// Waits until the admin port's answer meets the condition.
    fileprivate func wait(for path: String, _ holds: (JSONValue) -> Bool) async throws {
        var last = ""
        do {
            try await poll(until: path) {
                last = try await page(path)
                return holds(try JSONValue.parse(Array(last.utf8)))
            }
        } catch is Timeout { throw Timeout(what: "another \(path) on \(name) than \(last)") }
    }

    fileprivate func wait(for path: String, from node: ClusterNode) async throws {
        try await wait(for: path) { $0["answered_by"]?.string == node.name }
    }

    /// Runs a command against the admin port, and returns its output and errors.
    fileprivate func command(_ words: [String]) async throws -> String {
        let result = try await hokmd(
            words + ["--admin", "127.0.0.1:\(await waitForPort("admin"))"])
        return result.output + result.errors.joined()
    }

    fileprivate func command(_ words: String...) async throws -> String { try await command(words) }
}
