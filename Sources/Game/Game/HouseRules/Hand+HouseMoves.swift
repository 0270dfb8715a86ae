extension Hand {
    /// Whether the hakem asked for a new deal in this hand.
    public var wasRedealt: Bool { houseMoves.first == .redeal }

    var mayRedeal: Bool {
        variant.rules.allowsRedeal && turnKind == .trump && !wasRedealt
            && firstPacket.allSatisfy { $0.rank <= Card.tenRank }
    }

    /// The top card of the stock while a seat must draw.
    var offer: Card? { turnKind == .draw ? deal.exchange?.stock.first : nil }

    /// Makes a move by the rules. When it throws, the hand is unchanged.
    ///
    /// - Returns: the move's events, without the events of the next turn.
    mutating func apply(_ move: HouseMove, by seat: Seat) throws(RuleViolation) -> [Event] {
        try check(move, by: seat)
        houseMoves.append(move)
        switch move {
        case .noTrump(let call):
            contract = .noTrump(call)
            return [.house(seat, .noTrump(call))] + cardsEvents
        case .redeal:
            let returned = firstPacket
            deal = Deal(seed: deal.seed, hakem: hakem, variant: variant, isRedeal: true)
            return [.house(seat, .redeal(returned)), .cards(seat, firstPacket)]
        case .discard(let card):
            deal.exchange?.discard(card, by: seat)
            deal.held[seat.index].remove(card)
            return endExchangeTurn(.discarded, burned: card)
        case .draw(let keep):
            guard let drawn = deal.exchange?.draw(keep: keep, by: seat),
                let stock = deal.exchange?.stock.count
            else { preconditionFailure("a turn to draw needs a stock") }
            deal.held[seat.index].insert(drawn.kept)
            return endExchangeTurn(.drew(kept: keep, stock: stock), burned: drawn.burned)
        }
    }

    private func check(_ move: HouseMove, by seat: Seat) throws(RuleViolation) {
        switch move {
        case .noTrump, .redeal:
            guard seat == hakem else { throw .notTheHakem }
            guard turnKind == .trump else { throw .stale }
            guard move == .redeal ? mayRedeal : variant.rules.allowsNoTrump else {
                throw .notAllowed
            }
        case .discard, .draw:
            guard deal.exchange != nil else { throw .notAllowed }
            guard seat == turn, turnKind == move.turnKind else { throw .notYourTurn }
            if case .discard(let card) = move, !held[seat.index].contains(card) {
                throw .cardNotInHand
            }
        }
    }

    private mutating func endExchangeTurn(_ event: HouseEvent, burned: Card) -> [Event] {
        let seat = turn
        turn = deal.exchange?.isHakemOnTurn == true ? hakem : variant.seat(after: hakem)
        return [.house(seat, event), .house(seat, .burned(burned)), .cards(seat, held[seat.index])]
    }

    /// Whether a move is a repetition of the one that was made on the turn `mark`.
    ///
    /// - Returns: `nil` if `mark` is the current turn, so that the move is new.
    public func wasMade(_ move: HouseMove, by seat: Seat, at mark: TurnMark) -> Bool? {
        guard mark.hand == number else { return false }
        guard mark.ply != houseMoves.count else { return nil }
        guard houseMoves.indices.contains(mark.ply), houseMoves[mark.ply] == move else {
            return false
        }
        // The answer must not tell one player what the other has discarded.
        guard case .discard(let card) = move else { return true }
        return deal.exchange?.burned[seat.index].contains(card) ?? false
    }

    /// Repeats the moves before the first card on a hand that was just dealt. `trump` is the suit
    /// that the hakem named, if any.
    public mutating func restore(trump: Suit?, houseMoves: [HouseMove]) throws(RuleViolation) {
        let calls = houseMoves.prefix { $0.turnKind == .trump }
        for move in calls { _ = try apply(move, by: turn) }
        if let trump {
            guard contract == nil else { throw .stale }
            name(trump: trump)
        }
        for move in houseMoves.dropFirst(calls.count) { _ = try apply(move, by: turn) }
    }
}
