internal import Game
internal import PlayerProtocol

/// Ends a hand whose remaining tricks must all go to the player on lead.
enum Claims {
    /// Sends `claimable` to the player on lead if that player can claim the remaining tricks.
    static func offer(in room: inout RoomState) {
        guard let turn = room.table.turn, turn.mark.ply % room.position.seatCount == 0,
            room.players[turn.seat] != nil, room.position.hand?.claim.isEmpty == false
        else { return }
        let receivers = room.audience.connections.filter { $0.seat == turn.seat }
        room.audience.send(ServerMessage.claimable(at: turn.mark), to: receivers)
    }

    /// Plays the tricks as ordinary moves. They are one change, so the player can't stop halfway
    /// and profit from the cards that the room has played for the others.
    static func playOut(for own: Seat, in room: inout RoomState) throws(ErrorCode) {
        guard let claimed = room.position.hand, claimed.turn == own else { throw .notYourTurn }
        let cards = claimed.claim
        guard !cards.isEmpty else { throw .notAllowed }
        room.setAbsence(.present, own)
        // The cards must stay secret until the moves are committed.
        room.audience.markChanged()
        room.audience.send(
            ServerMessage.claimed(CardSet(cards), by: own), to: room.audience.connections)
        room.rhythm.showClaim(at: room.now)
        var leads = cards[...]
        while room.brokenRule == nil, room.site?.closing == nil, let hand = room.position.hand,
            hand.number == claimed.number,
            let card = hand.turn == own ? leads.popFirst() : hand.legalPlays(of: hand.turn).lowest
        {
            room.apply(.play(card), by: hand.turn, as: .claim)
        }
    }
}
