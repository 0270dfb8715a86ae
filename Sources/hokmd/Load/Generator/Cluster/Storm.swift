package import Core
package import NIOCore

/// Injects faults into a cluster while simulated clients play on it: kills, drains, restarts,
/// network cuts.
///
/// Each function returns when the cluster has recovered, so that the next fault hits a complete
/// cluster. Only one task may use a storm.
package final class Storm {
    package let fleet: Fleet
    package let clients: SimulatedClients
    package var generator: SplitMix64

    package init(_ fleet: Fleet, _ clients: SimulatedClients, seed: UInt64) {
        self.fleet = fleet
        self.clients = clients
        generator = SplitMix64(seed: seed)
    }

    /// The effect of one fault.
    package struct Disruption: Sendable {
        /// The longest wait for the answer to a move, for each room that was interrupted.
        package let stalls: [TimeAmount]
        /// The time until all other nodes had a view without the failed server.
        package let view: TimeAmount
        /// The time from the end of the fault until the cluster was complete again.
        package let recovery: TimeAmount

        package init(stalls: [TimeAmount], view: TimeAmount, recovery: TimeAmount) {
            self.stalls = stalls
            self.view = view
            self.recovery = recovery
        }
    }

    package struct Failover {
        let start: NIODeadline
        let end: NIODeadline
        /// The time until all other nodes had a view without the failed server.
        let view: TimeAmount
    }

    /// Makes a server fail, and waits until the others have replaced it and all matches continue.
    ///
    /// - Parameter inject: makes the server unreachable.
    package func causeFailover(
        of victim: Node, within time: TimeAmount = .seconds(30), _ inject: () async throws -> Void
    ) async throws -> Failover {
        let others = fleet.running.filter { $0 !== victim }
        let count = fleet.serversCount
        let start = NIODeadline.now()
        try await inject()
        try await until("a view without \(victim.name)", within: time) {
            others.allSatisfy { ($0.view?.servers ?? 0) < count }
        }
        let view = NIODeadline.now() - start
        try await clients.waitForMoves()
        return Failover(start: start, end: .now(), view: view)
    }

    /// Kills a random server and starts a new one.
    package func killServer() async throws -> Disruption {
        let victim = try randomServer(to: "kill")
        let failover = try await causeFailover(of: victim) { victim.kill() }
        _ = try await victim.ended()
        try await fleet.start(.server)
        try await fleet.waitForStableView()
        try await clients.waitForMoves()
        return try await disruption(by: failover)
    }

    /// Drains a random server. It must exit without an error, and without rooms.
    ///
    /// - Returns: how long that took, and the longest wait for each room that was interrupted.
    package func drainServer() async throws -> (time: TimeAmount, stalls: [TimeAmount]) {
        let leaver = try randomServer(to: "drain")
        let start = NIODeadline.now()
        leaver.terminate()
        let ending = try await leaver.ended()
        let end = NIODeadline.now()
        guard ending == .exit(0), leaver.hasLogged("drained", "rooms-left=0") else {
            throw ConditionNotMet(
                what: "\(leaver.name) drained: \(ending) \(leaver.child.lines.suffix(5))")
        }
        try await fleet.waitForStableView()
        try await clients.waitForMoves()
        return (end - start, try await stalls(from: start, to: end, least: .zero))
    }

    /// Starts another server.
    package func addServer() async throws -> (time: TimeAmount, stalls: [TimeAmount]) {
        let start = NIODeadline.now()
        try await fleet.start(.server)
        try await fleet.waitForStableView()
        let end = NIODeadline.now()
        try await clients.waitForMoves()
        return (end - start, try await stalls(from: start, to: end, least: .zero))
    }

    /// Changes the number of servers in the scaler's policy, and waits until the cluster has them.
    package func scale(
        _ scale: Fleet.Scale
    ) async throws -> (time: TimeAmount, stalls: [TimeAmount]) {
        let start = NIODeadline.now()
        try await fleet.scale(scale)
        let end = NIODeadline.now()
        try await clients.waitForMoves()
        return (end - start, try await stalls(from: start, to: end, least: .zero))
    }

    /// Cuts the network between a random server and all other nodes, then repairs it.
    ///
    /// - Parameter nodeTime: how long, on the nodes' scaled clocks (`--time-scale`).
    package func cutServer(_ network: VirtualNetwork, for nodeTime: TimeAmount) async throws
        -> Disruption
    {
        let victim = try randomServer(to: "cut off")
        let time = fleet.amount(nodeTime)
        let others = fleet.running.filter { $0 !== victim }
        let start = NIODeadline.now()
        let failover = try await causeFailover(of: victim) {
            for other in others {
                try await network.cut(victim, to: other)
                try await network.cut(other, to: victim)
            }
        }
        try await pause(max(.zero, start + time - .now()))
        let end = NIODeadline.now()
        for other in others {
            try await network.connect(victim, to: other)
            try await network.connect(other, to: victim)
        }
        try await fleet.waitForStableView(within: .seconds(60))
        let recovery = NIODeadline.now() - end
        try await clients.waitForMoves()
        return try await disruption(by: failover, recovery: recovery)
    }

    package func disruption(
        by failover: Failover, recovery: TimeAmount = .zero
    ) async throws -> Disruption {
        let stalls = try await stalls(from: failover.start, to: failover.end)
        return Disruption(stalls: stalls, view: failover.view, recovery: recovery)
    }

    package func stalls(
        from start: NIODeadline, to end: NIODeadline, least: TimeAmount = .milliseconds(100)
    ) async throws -> [TimeAmount] {
        try await clients.statistics.stalls(from: start, to: end, least: least)
    }

    private func randomServer(to purpose: String) throws -> Node {
        guard let server = fleet.servers.randomElement(using: &generator) else {
            throw ConditionNotMet(what: "a server to \(purpose)")
        }
        return server
    }
}
