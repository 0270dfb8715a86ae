import Game

/// The kinds of play that look like a mistake to a partner. This shares no code with the bots' own rule.
enum OddPlay: String, CaseIterable {
    case highOnLostTrick = "a higher card than needed on a lost trick"
    case highOnPartnersTrick = "a higher card than needed on the partner's trick"
    case highWinner = "a higher card than needed to win as the last player"
    case undertrump = "an undertrump"
    case trumpOnPartner = "a trump on the partner's winner"
    case discardedWinner = "a discarded winner"
    case discardedPicture = "a discarded jack, queen or king"
    case passedTrick = "a trick that the last player could take and does not"

    /// - Returns: `nil` for a lead and for an ordinary play.
    init?(_ played: Card, in view: TableView) {
        let order = view.house.noTrump ?? .saras
        guard let seat = view.turn?.seat,
            let winner = view.trick.winner(trump: view.trump, noTrump: order)
        else { return nil }
        let variant = Variant(view.house.rules)
        let card = order.equivalent(of: played)
        let best = order.equivalent(of: winner.card)
        let legal = view.legalPlays.map(order.equivalent)
        let gone = CardSet((0..<view.plays.count).map { view.plays[$0].card })
        let unseen = variant.pack.subtracting(gone.union(view.cards).union(view.house.burned))
            .map(order.equivalent)
        func higher(_ card: Card) -> Int {
            unseen.count { $0.suit == card.suit && $0.rank > card.rank }
        }
        func wins(_ card: Card) -> Bool { card.beats(best, trump: view.trump) }

        let isLast = view.trick.count == variant.players - 1
        let isPartners = variant.team(of: winner.seat) == variant.team(of: seat)
        let isSafe = isPartners && (isLast || higher(best) == 0)
        // Two cards are equal if no unseen card lies between them.
        let lower = legal.filter { $0.suit == card.suit && higher($0) > higher(card) }
        let plain = legal.filter { $0.suit != view.trump }
        let losers = plain.filter { higher($0) > 0 }
        let isDiscard = card.suit != view.trick.led

        if isDiscard, card.suit == view.trump, !plain.isEmpty, isSafe || !wins(card) {
            self = wins(card) ? .trumpOnPartner : .undertrump
        } else if isSafe || !wins(card), !lower.isEmpty {
            self = isPartners ? .highOnPartnersTrick : .highOnLostTrick
        } else if isLast, lower.contains(where: wins) {
            self = .highWinner
        } else if isDiscard, !wins(card), higher(card) == 0, !losers.isEmpty {
            self = .discardedWinner
        } else if isDiscard, !wins(card), card.rank >= 9, losers.contains(where: { $0.rank < 9 }) {
            self = .discardedPicture
        } else if isLast, !isPartners, !wins(card), legal.contains(where: wins) {
            self = .passedTrick
        } else {
            return nil
        }
    }
}
