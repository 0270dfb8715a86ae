internal import Core

/// How a gateway sends its players away (docs/decisions/network.md#moves).
public struct PlayerDeparture: Equatable, Sendable {
    /// The time over which the players' turns to leave are spread.
    let spread: Duration
    /// How long a player is asked to move before the socket closes with 1012.
    let moveTime: Duration

    /// 250 TLS handshakes a second take a fifth of a slow core, which delays no game.
    private static let interval = Duration.milliseconds(4)
    /// More than 10,000 players move faster, so that the stop ends within the 65 s that a supervisor allows.
    private static let spreadMax = Duration.seconds(40)
    /// Enough for two attempts on a slow mobile network.
    private static let moveTimeMax = Duration.seconds(4)
    /// The time for a request on a connection that was accepted just before.
    private static let requestTimeMax = Duration.seconds(1)

    /// Closes the players' sockets one after the other, because no other balancer could take them.
    public static func closing(within time: Duration) -> PlayerDeparture {
        PlayerDeparture(spread: time, moveTime: .zero)
    }

    /// Asks the players to move, and waits for each one at most `patience`.
    public static func moving(_ players: Int, patience: Duration) -> PlayerDeparture {
        PlayerDeparture(
            spread: min(spreadMax, interval * players), moveTime: min(moveTimeMax, patience))
    }

    func apply(to connection: any LoopConnection, at start: Instant) {
        let time = connection.isPlayer ? moveTime : min(Self.requestTimeMax, moveTime)
        connection.leave(from: start, until: start + time)
    }
}
