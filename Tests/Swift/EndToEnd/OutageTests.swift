import Glibc
import JSON
import NIOCore
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of failures of many nodes at once, from which a cluster has to recover by itself.
    @Suite struct OutageTests {
        private let folder = Result { try TemporaryFolder() }

        /// The longest time until a restarted node is ready again, whatever servers it had
        /// launched.
        private static let readyMax = Duration.seconds(10)

        /// Starts a node of mode `all` whose scaler launches servers.
        private func start(state: String, limits: String = "{min: 2, max: 4}") async throws
            -> ClusterNode
        {
            let policy = "\(try folder.get().path)/policy.yaml"
            try writePolicy(to: policy, limits: limits)
            return try await ClusterNode.startScaling(["--policy", policy, "--state-dir", state])
        }

        private func waitUntilReady(
            _ node: ClusterNode, since begin: ContinuousClock.Instant
        ) async throws {
            try await node.wait("listening", "admin=")
            try await poll(until: "\(node.name) is ready") { try await node.isReady }
            let time = ContinuousClock.now - begin
            #expect(time < Self.readyMax)
        }

        @Test
        func `after a power cut a node is ready soon, whatever it had launched`() async throws {
            let state = "\(try folder.get().path)/state"
            let scope = "hokm in \(state)"
            defer { for pid in Instances.of(scope: scope).values { kill(pid, SIGKILL) } }
            try await withCluster { add in
                let node = try await start(state: state)
                add(node)
                try await node.wait("view installed", "serving=3")
                let launched = Instances.of(scope: scope)
                #expect(launched.count == 2)
                for pid in launched.values { kill(pid, SIGKILL) }
                _ = try await node.end(by: SIGKILL)

                let begin = ContinuousClock.now
                let again = try await start(state: state)
                add(again)
                try await waitUntilReady(again, since: begin)
                // The view before the power cut had as many servers.
                again.forget()
                try await again.wait("view installed", "serving=3")

                again.forget()
                for pid in Instances.of(scope: scope).values { kill(pid, SIGKILL) }
                try await again.wait("view installed", "serving=1")
                #expect(try await again.isReady)
                try await again.wait("view installed", "serving=3")
                #expect(!again.hasLogged("majority", "seen=false"))
                _ = try await again.end(by: SIGTERM)
            }
        }

        /// With three silent members or more, a node first assumes that it is the one that is cut off.
        @Test func `a node replaces many launched servers that die together`() async throws {
            let state = "\(try folder.get().path)/state"
            let scope = "hokm in \(state)"
            defer { for pid in Instances.of(scope: scope).values { kill(pid, SIGKILL) } }
            try await withCluster { add in
                let node = try await start(state: state, limits: "{min: 5, max: 5, maxUp: 5}")
                add(node)
                try await node.wait("view installed", "serving=6")
                node.forget()
                let begin = ContinuousClock.now
                for pid in Instances.of(scope: scope).values { kill(pid, SIGKILL) }
                try await node.wait("view installed", "serving=1")
                try await poll(until: "the node is ready") { try await node.isReady }
                #expect(ContinuousClock.now - begin < Self.readyMax)
                try await node.wait("view installed", "serving=6")
                _ = try await node.end(by: SIGTERM)
            }
        }

        @Test func `servers that crash after they joined keep no other out`()
            async throws
        {
            try await withCluster { add in
                let balancer = try await ClusterNode.start(
                    "b1", mode: "balancer", ["--players", "127.0.0.1:0"])
                add(balancer)
                add(try await ClusterNode.start("s1", join: balancer))
                try await balancer.wait("view installed", "serving=1")
                for number in 0..<6 {
                    let name = "x\(number)"
                    let server = try await ClusterNode.start(name, join: balancer)
                    add(server)
                    // Each server joins the view before it is killed.
                    try await balancer.wait("member", "node=\(name)", "status=alive")
                    try await server.wait("view installed", "serving=2")
                    _ = try await server.end(by: SIGKILL)
                }
                let begin = ContinuousClock.now
                let last = try await ClusterNode.start("s2", join: balancer)
                add(last)
                try await waitUntilReady(last, since: begin)
                #expect(!balancer.hasLogged("majority", "seen=false"))
            }
        }
    }
}

extension ClusterNode {
    fileprivate var isReady: Bool {
        get async throws {
            try await RawConnection.get("/readyz", port: waitForPort("admin")).status == 200
        }
    }
}
