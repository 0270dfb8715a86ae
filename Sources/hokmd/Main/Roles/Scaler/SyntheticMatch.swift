import Core
import Gossip
import Load
import NIOCore
import Text

/// Checks a server before it gets players: four simulated players play a match of one hand on it.
/// The referee of `hokmd load` judges each message that they receive.
struct SyntheticMatch: Sendable {
    let settings: Settings
    let gossip: GossipService

    /// A match usually takes a second. Its 53 moves take 30 s if both the server and the room's
    /// copy are in other regions.
    private static let secondsMax: Int64 = 45
    /// A refused player tries again, because the link to the server may not exist at first.
    private static let refusalsMax = 3

    /// - Returns: nil if the server has passed, or else the reason.
    func checkServer(named name: String) async -> String? {
        let server = NodeID(name: name)
        guard let instance = servingInstance(of: server) else { return "it does not serve" }
        let gateway = PrivateGateway()
        let problem: String?
        do {
            problem = try await play(
                at: gateway.start(for: server, settings: settings, gossip: gossip))
        } catch {
            problem = "the match could not be played: \(error)"
        }
        await gateway.stop()
        // After a crash, another server would finish the match without a fault.
        return servingInstance(of: server) == instance ? problem : "it ended during the match"
    }

    private func servingInstance(of server: NodeID) -> UInt64? {
        gossip.snapshot.view?.server(server).flatMap { $0.state == .serving ? $0.instance : nil }
    }

    private func play(at address: SocketAddress) async throws -> String? {
        var options = SimulatedClients.Options()
        options.target = 1
        options.connectTimeMax = .seconds(Self.secondsMax)
        options.playsAgain = false
        options.think = .milliseconds(5)...(.milliseconds(15))
        let clients = try await SimulatedClients(options)
        try await clients.setEndpoints([Endpoint(address: address, authority: "localhost")])
        try await clients.grow(to: 1)
        try? await until("the end of the match", within: .seconds(Self.secondsMax)) {
            let statistics = try await clients.statistics
            return statistics.matches > 0 || !statistics.problems.isEmpty
                || statistics.refusals.values.contains { $0 >= Self.refusalsMax }
        }
        let result = try await clients.abort()
        guard result.matches == 0, result.problems.isEmpty else { return result.problems.first }
        if let refusal = result.refusals.keys.min() { return "a player was refused: \(refusal)" }
        return "only \(Quantities.counted(result.moves, "move")) in \(Self.secondsMax) s"
    }
}
