import Core
import Game
import Link
import PlayerProtocol

@testable import Rooms

extension DiskStage {
    func resume(_ player: Int, version: UInt64? = nil) {
        let claim = tokens.open(players[player].token)!
        attach(player, .resume(claim, version: version ?? players[player].version))
    }

    func resumeAll() { for player in players.indices { resume(player) } }

    func play(_ count: Int = 1) {
        for _ in 0..<count {
            guard let turn = table?.turn, let hand = table?.position.hand else { return }
            let move: RoomInput =
                turn.kind == .trump
                ? .trump(hand.firstPacket.lowest!.suit)
                : .play(hand.legalPlays(of: turn.seat).lowest!, turn.mark)
            input(turn.seat.index, move)
        }
    }

    /// Waits until a page has shown all events, so that the turn's own time begins.
    func waitForPages() {
        wait(owner.server?.manager.rooms[code]?.room.state.rhythm.backlog(at: now) ?? .zero)
    }

    func finishHand() {
        let number = table?.position.handNumber
        for _ in 0..<60 where table?.position.handNumber == number { play() }
    }

    /// Whether the players have been sent the room's newest state.
    var isShown: Bool { players.allSatisfy { $0.version == table?.version } }
}
