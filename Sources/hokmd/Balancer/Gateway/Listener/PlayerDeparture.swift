internal import Core

/// How a gateway sends its players away (docs/decisions/network.md#moves).
public struct PlayerDeparture: Equatable, Sendable {
    /// The time over which the players' turns to leave are spread.
    let spread: Duration
    /// How long a player is asked to move before the socket closes with 1012.
    let moveTime: Duration

    /// A hundred handshakes a second delay no game, so a few players need not wait for a long spread.
    private static let intervalMax = Duration.milliseconds(10)
    /// The time for a request on a connection that was accepted just before.
    private static let requestTimeMax = Duration.seconds(1)

    /// Closes the players' sockets one after the other, because no other balancer could take them.
    public static func closing(within time: Duration) -> PlayerDeparture {
        PlayerDeparture(spread: time, moveTime: .zero)
    }

    /// Asks the players to move. Each has a third of the time for that.
    public static func moving(_ players: Int, within time: Duration) -> PlayerDeparture {
        PlayerDeparture(spread: min(time * 2 / 3, intervalMax * players), moveTime: time / 3)
    }

    func apply(to connection: any LoopConnection, at start: Instant) {
        let time = connection.isPlayer ? moveTime : min(Self.requestTimeMax, moveTime)
        connection.leave(from: start, until: start + time)
    }
}
