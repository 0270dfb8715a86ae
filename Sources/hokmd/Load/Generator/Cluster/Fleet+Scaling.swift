internal import NIOCore
internal import Platform

/// Runs a scaler in the fleet. It starts and stops servers in addition to the fleet's own servers.
extension Fleet {
    /// How many servers the scaler has.
    package enum Scale: String, CaseIterable, Sendable {
        case few, many

        package var servers: Int { self == .few ? 1 : 3 }
    }

    var policyFile: String { "\(folder)/policy.yaml" }

    /// Starts a scaler that evaluates this policy but does not act, and waits until it has joined
    /// the cluster.
    package func startWatchingScaler(policy: String) async throws -> Node {
        let scaler = try await start(.scaler, flags: ["--policy", policy, "--dry-run"])
        try await waitForStableView()
        try await until("the scaler's admin port") { scaler.address(of: "admin") != nil }
        return scaler
    }

    /// Starts a scaler and waits for its first servers.
    package func startScaler() async throws {
        try write(.few)
        try await start(.scaler, flags: ["--policy", policyFile])
        scaled = Scale.few.servers
        try await waitForStableView()
        try await keepScale()
    }

    /// Switches the policy as an operator does, by changing the file, and waits until the cluster
    /// has that many servers.
    package func scale(_ scale: Scale) async throws {
        try write(scale)
        scaled = scale.servers
        try await waitForStableView(within: .seconds(60))
        try await keepScale()
    }

    /// Has the scaler keep as many servers as it has, whatever becomes of the fleet's own. A policy with a
    /// fixed number would replace those that the fleet stops.
    private func keepScale() async throws {
        let rule = "{name: never, when: players > 1000000, for: 1h, do: up 1}"
        let name = try write(
            "keep", "{thresholds: {cooldown: {up: 0s, down: 0s}, rules: [\(rule)]}}")
        try await until("the scaler's new policy") {
            nodes.contains { $0.mode == .scaler && $0.hasLogged("policy loaded", "policy=\(name)") }
        }
    }

    /// The policy counts the fleet's own servers, too.
    private func write(_ scale: Scale) throws {
        _ = try write(scale.rawValue, "{fixed: \(servers.count + scale.servers)}")
    }

    /// - Returns: the name of the policy, which no other has.
    private func write(_ prefix: String, _ policy: String) throws -> String {
        policyWrites += 1
        let name = "\(prefix)\(policyWrites)"
        let text = """
            apiVersion: hokmd/v1
            kind: ScalingPolicy
            policy: \(name)
            limits: {min: 1, max: 1000, maxUp: 4, maxDown: 4}
            capacity: {playersPerInstance: 1000}
            guards: {flap: {budget: 1000, per: 1h, then: widen}}
            policies: {\(name): \(policy)}

            """
        // The file is replaced in one step, so that the scaler never reads a part of it.
        do { try AtomicFile.write(Array(text.utf8), to: policyFile) } catch {
            throw IOError(errnoCode: error.number, reason: policyFile)
        }
        return name
    }
}
