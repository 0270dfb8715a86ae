import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import Rooms

/// Room options for tests.
func options(
    target: Int = 7, turnSeconds: Int = 30, botsAfter: Int? = nil, isPublic: Bool = false
) -> TableOptions {
    var options = TableOptions()
    options.target = target
    options.turnSeconds = turnSeconds
    options.botsAfterSeconds = botsAfter
    options.isPublic = isPublic
    return options
}

extension Stage {
    /// Four players whose match has begun. Player n has seat n.
    func seatFour(_ options: TableOptions = TableOptions()) {
        let first = connect()
        attach(first, .create(name: "P0", options))
        for number in 1..<4 {
            attach(connect(gateway: number % 2 + 1), .join(name: "P\(number)", nil))
        }
        forget()
    }

    /// One player on seat 0, and three bots.
    func seatWithBots(_ options: TableOptions = TableOptions()) {
        let first = connect()
        attach(first, .create(name: "P0", options))
        input(first, .bots)
        forget()
    }

    /// The connected player on a seat.
    func player(on seat: Seat) -> Int? {
        people.indices.first { people[$0].isIn && people[$0].seat == seat }
    }

    /// A legal input for the seat on turn; nil if no seat is on turn.
    func move() -> (Seat, RoomInput)? {
        switch table.position.phase {
        case .waiting, .over: nil
        case .choosingTrump(let hand): (hand.hakem, .trump(hand.firstPacket.lowest!.suit))
        case .playing(let hand):
            (
                hand.turn,
                .play(hand.legalPlays(of: hand.turn).lowest!, table.turn!.mark)
            )
        }
    }

    /// Plays a legal move for the seat on turn.
    func playOne() {
        guard let (seat, input) = move() else { return }
        if let player = player(on: seat) { self.input(player, input) } else { wait(1) }
    }

    func play(_ count: Int) {
        for _ in 0..<count { playOne() }
    }

    func playMatch() {
        while table.position.isRunning { playOne() }
    }

    /// A player who returns with his token on a new connection.
    func resume(_ token: String?, version: UInt64 = 0, gateway: Int = 1) -> Int {
        let player = connect(gateway: gateway)
        guard let token, let claim = tokens.open(token) else {
            Issue.record("not a token")
            return player
        }
        attach(player, .resume(claim, version: version))
        return player
    }

    func watch() -> Int {
        let player = connect()
        attach(player, .watch)
        return player
    }
}
