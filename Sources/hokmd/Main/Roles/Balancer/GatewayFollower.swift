import ClusterConfiguration
import Gossip

/// Starts a node's gateway, and keeps it in line with the settings in force.
///
/// A new content of a file goes to the running gateway. For other options, a new gateway opens beside the old one,
/// whose players then move as in a handover.
struct GatewayFollower: Sendable {
    /// Its settings are those of the running gateway.
    private var needs: PlayersRuntime.Needs
    /// The settings in force that were handled last, also if the gateway could not use them.
    private var handled: Settings
    private let game: RunningGame
    private let configuration: ConfigurationService
    private let succession: Succession

    private static let rows = Settings.shared.filter {
        [.players, .listener, .connections, .draining].contains($0.key.part)
    }

    init(
        _ needs: PlayersRuntime.Needs, game: RunningGame, configuration: ConfigurationService,
        succession: Succession
    ) {
        self.needs = needs
        self.game = game
        self.configuration = configuration
        self.succession = succession
        handled = needs.settings
    }

    /// Returns nil if the node has no player port.
    ///
    /// A balancer of the operator that can't open the cluster's ports opens its default one. It still follows the
    /// other options, and the cluster keeps its vote.
    mutating func start() async throws -> PlayersRuntime? {
        do { return try await PlayersRuntime.start(needs) } catch {
            let isOwn = configuration.state.status.ownParts.contains(.listener)
            let plain = Self.settings(needs.settings, withListenerOf: Settings())
            guard !isOwn, !plain.isLaunched, Self.differ(plain, needs.settings) else { throw error }
            note(error)
            needs.settings = plain
            return try await PlayersRuntime.start(needs)
        }
    }

    mutating func follow(_ new: Settings) async {
        guard let players = game.parts?.players else { return }
        let former = exchange(&handled, with: new)
        guard Self.differ(new, former) || new.contents != former.contents else { return }
        do {
            try await use(new, in: players)
            note(nil)
        } catch {
            note(error)
            // The new ports may be the cause, and the node must not keep admitting by the former rules.
            try? await use(Self.settings(new, withListenerOf: needs.settings), in: players)
        }
    }

    private mutating func use(_ new: Settings, in players: PlayersRuntime) async throws {
        guard Self.differ(new, needs.settings) else {
            try players.use(new, after: needs.settings)
            needs.settings = new
            return
        }
        var next = needs
        next.settings = new
        next.replaces = (players.generation, players.address, needs.settings.redirectAddress)
        try await succession.exclusively {
            guard var parts = game.parts, next.gossip.snapshot.own.state != .draining,
                !succession.isReplaced
            else { return }
            next.keyring = try await next.gossip.keyring()
            parts.players = try await PlayersRuntime.start(next)
            game.phase = .running(parts)
            configuration.note { $0.running?.players = new.players }
            await players.retire()
            Task { await players.giveWay() }
        }
        needs = next
    }

    private func note(_ failure: (any Error)?) {
        configuration.note { $0.gatewayFailure = failure.map(Failure.reason(of:)) }
    }

    private static func differ(_ one: Settings, _ other: Settings) -> Bool {
        rows.contains { $0.row.texts(one) != $0.row.texts(other) }
    }

    private static func settings(_ base: Settings, withListenerOf other: Settings) -> Settings {
        var settings = base
        for (row, key) in rows where key.part == .listener {
            // Each row accepts the texts that it has made.
            try? row.apply(&settings, row.texts(other))
            settings.contents[row.name] = other.contents[row.name]
        }
        return settings
    }
}
