/// Plays one hand again from its revealed seed, without the secret of its table.
package struct HandReplay {
    /// The events of the deal.
    package let opening: [Event]
    /// Nil until the deciding trick.
    package private(set) var result: HandResult?
    private var position: Position
    /// Its secret is the hand's seed, so it gives no right deal after this one.
    private let identity: TableIdentity

    /// - Parameter score: the match's score before this hand.
    package init(
        number: Int, hakem: Seat, seed: Seed, room: RoomCode, options: TableOptions,
        score: TeamCounts
    ) {
        identity = TableIdentity(room: room, options: options, secret: seed)
        let hand = Hand(
            number: number, hakem: hakem, seed: seed, room: room, variant: identity.variant)
        position = Position(variant: identity.variant)
        position.score = score
        position.hakem = hakem
        position.handNumber = number
        position.enter(.choosingTrump(hand))
        opening = [
            .hakem(hakem, draw: []), .deal(hand: number, commitment: hand.commitment),
            .cards(hakem, hand.firstPacket),
        ]
    }

    /// Makes a move for the seat on turn.
    ///
    /// - Returns: nil if the rules forbid the move, or the hand is over.
    package mutating func make(_ move: Action) -> (seat: Seat, events: [Event])? {
        guard result == nil, let seat = position.hand?.turn,
            let caused = try? position.apply(move, by: seat, of: identity)
        else { return nil }
        var events: [Event] = []
        for event in caused where result == nil {
            switch event {
            case .turn: continue
            case .hand(var ending):
                ending.seed = identity.secret
                result = ending
                events.append(.hand(ending))
            default: events.append(event)
            }
        }
        return (seat, events)
    }
}
