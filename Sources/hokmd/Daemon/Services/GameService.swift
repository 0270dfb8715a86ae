import Gossip
import Link
import Logging
import PlayerProtocol
import ServiceLifecycle

/// Runs what a node does for players: its rooms, its gateway, or both.
struct GameService: Service {
    let settings: Settings
    let node: LocalNode
    let log: Logger
    let gossip: GossipService
    let keyring: Keyring
    var inheritance: NodeInheritance.Players?

    /// How long the start waits for the node's final instance number. Other members may remember a
    /// higher number than the node's clock gives. The node must adopt a newer one before it has
    /// rooms or links.
    private static let settlingMax = Duration.seconds(2)

    func run() async throws {
        guard let tokens = keyring.seatTokens else {
            throw Failure(.failed, "there is no locked memory for keys")
        }
        await gossip.waitForView(within: Self.settlingMax)
        let rooms =
            settings.mode.hasRooms
            ? try await RoomsRuntime.start(
                settings, tokens: tokens, keyring: keyring, gossip: gossip, node: node,
                log: log) : nil
        do {
            let players = try await startPlayers(rooms, tokens)
            node.markRunning(
                LocalNode.Game(
                    rooms: rooms?.service, players: players))
            try? await gracefulShutdown()
            node.markStopping()
            // The task is cancelled if the node has failed, for example because it is fenced. No
            // view would take its rooms, and it must not go on serving them.
            await players?.stop(spread: Task.isCancelled ? .zero : settings.playersSpread)
        } catch {
            await rooms?.stop(drainTime: .zero)
            throw error
        }
        await rooms?.stop(drainTime: Task.isCancelled ? .zero : settings.roomsDrainTime)
    }

    private func startPlayers(
        _ rooms: RoomsRuntime?, _ tokens: SeatTokens
    ) async throws -> PlayersRuntime? {
        guard let address = settings.playersAddress else { return nil }
        return try await PlayersRuntime.start(
            settings, at: address, rooms: rooms?.service, tokens: tokens, keyring: keyring,
            gossip: gossip, node: node, inheritance: inheritance, log: log)
    }
}
