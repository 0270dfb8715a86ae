package import Load
import Mocks
package import NIOCore

/// Faults that only the failover benchmark and the end-to-end tests inject.
extension Storm {
    /// Waits until every voter is a running node. A dead voter stays listed until a new node has run for a few
    /// seconds, so kills in quick succession would cost the cluster its quorum.
    package func waitForVoters() async throws {
        try await until("new voters in place of the dead ones") {
            let names = fleet.running.map(\.name)
            return try await fleet.running.first?.voters()?.allSatisfy(names.contains) ?? false
        }
    }

    /// Kills a random node in mode `all`, with its rooms and its players' connections, and starts a
    /// new one.
    package func killCombinedNode() async throws -> Disruption {
        guard
            let victim = fleet.running.filter({ $0.mode == .all }).randomElement(using: &generator)
        else { throw ConditionNotMet(what: "a node to kill") }
        try await clients.setEndpoints(of: fleet.balancers.filter { $0 !== victim })
        let failover = try await causeFailover(of: victim) { victim.kill() }
        try await fleet.start(.all)
        try await fleet.waitForStableView()
        try await waitForVoters()
        try await clients.setEndpoints(of: fleet.balancers)
        try await clients.waitForMoves()
        return try await disruption(by: failover)
    }

    /// Suspends a random server for so long that the others replace it, then resumes it.
    ///
    /// - Parameter nodeTime: how long, on the nodes' scaled clocks (`--time-scale`).
    package func suspendServer(for nodeTime: TimeAmount) async throws -> Disruption {
        guard let sleeper = fleet.servers.randomElement(using: &generator) else {
            throw ConditionNotMet(what: "a server to suspend")
        }
        let time = fleet.amount(nodeTime)
        let start = NIODeadline.now()
        let failover = try await causeFailover(of: sleeper, within: time) { sleeper.suspend() }
        try await pause(max(.zero, start + time - .now()))
        let end = NIODeadline.now()
        sleeper.resume()
        try await fleet.waitForStableView()
        let recovery = NIODeadline.now() - end
        try await clients.waitForMoves()
        return try await disruption(by: failover, recovery: recovery)
    }

    /// Restarts all nodes, one after the other.
    package func restartAll() async throws {
        for node in fleet.running {
            try await clients.setEndpoints(of: fleet.balancers.filter { $0 !== node })
            node.terminate()
            let ending = try await node.ended()
            guard ending == .exit(0) else {
                throw ConditionNotMet(what: "\(node.name) exits with 0: \(ending)")
            }
            try await fleet.start(node.mode, name: node.name)
            try await fleet.waitForStableView()
            try await clients.setEndpoints(of: fleet.balancers)
            try await clients.waitForMoves()
        }
    }
}

/// Faults during another change of the cluster. Every room must survive them, since each has two
/// copies.
extension Storm {
    package enum CombinedFault: CaseIterable, Sendable {
        /// Another server is joining when one is killed.
        case killWhileOneJoins
        /// The joining server itself is killed.
        case killJoiningServer
        /// Another server is draining when one is killed.
        case killWhileOneDrains
        /// A server is suspended for a moment, often too short for the others to replace it.
        case suspendBriefly
        case killBalancer
    }

    /// Injects a random one of these faults, and waits until the cluster has recovered with as many
    /// nodes as before.
    package func injectCombinedFault() async throws -> (fault: CombinedFault, effect: Disruption) {
        let what = draw(CombinedFault.allCases)
        let start = NIODeadline.now()
        let servers = fleet.servers.count
        switch what {
        case .killWhileOneJoins:
            let victim = draw(fleet.servers)
            try await fleet.start(.server)
            try await pauseUpTo(.milliseconds(400))
            victim.kill()
            _ = try await victim.ended()
        case .killJoiningServer:
            let joiner = try await fleet.start(.server)
            try await pauseUpTo(.milliseconds(400))
            joiner.kill()
            _ = try await joiner.ended()
        case .killWhileOneDrains:
            let leaver = draw(fleet.servers)
            let victim = draw(fleet.servers.filter { $0 !== leaver })
            leaver.terminate()
            try await pauseUpTo(.milliseconds(400))
            victim.kill()
            let endings = (try await leaver.ended(), try await victim.ended())
            guard endings.0 == .exit(0) else {
                throw ConditionNotMet(what: "\(leaver.name) exits with 0: \(endings.0)")
            }
        case .suspendBriefly:
            let sleeper = draw(fleet.servers)
            sleeper.suspend()
            try await pauseUpTo(.milliseconds(2_000))
            sleeper.resume()
        case .killBalancer:
            let victim = draw(fleet.balancers)
            try await clients.setEndpoints(of: fleet.balancers.filter { $0 !== victim })
            victim.kill()
            _ = try await victim.ended()
            try await fleet.start(.balancer)
            try await clients.setEndpoints(of: fleet.balancers)
        }
        while fleet.servers.count < servers { try await fleet.start(.server) }
        let calm = NIODeadline.now()
        try await fleet.waitForStableView()
        let recovery = NIODeadline.now() - calm
        try await waitForVoters()
        try await clients.waitForMoves()
        let stalls = try await stalls(from: start, to: .now())
        return (what, Disruption(stalls: stalls, view: .zero, recovery: recovery))
    }

    private func pauseUpTo(_ time: TimeAmount) async throws {
        let nanoseconds = Int64.random(in: 0...fleet.amount(time).nanoseconds, using: &generator)
        try await pause(.nanoseconds(nanoseconds))
    }

    private func draw<Element>(_ all: [Element]) -> Element {
        guard let one = all.randomElement(using: &generator) else {
            preconditionFailure("there is no node to choose from")
        }
        return one
    }
}
