/// A bot's choices before the first card, at a table with house rules.
enum HouseChoice {
    /// The sum of five cards' ranks from which a call beats a trump of two cards; 30 is average.
    private static let callRanksMin = 42
    /// The average worth of an unknown card, without and with a trump.
    private static let averageWorth = (noTrump: 7, trump: 10)

    /// - Returns: `nil` if the bot should name a suit or play a card.
    static func move(on turn: Turn.Kind, in view: TableView) -> HouseMove? {
        switch turn {
        case .trump:
            if view.house.rules.allowsNoTrump, let call = call(from: view.cards) {
                return .noTrump(call)
            }
            return view.house.mayRedeal && !hasLongSuit(view.cards) ? .redeal : nil
        case .discard:
            return view.cards.min { worth(of: $0, in: view) < worth(of: $1, in: view) }
                .map { .discard($0) }
        case .draw:
            let average = view.trump == nil ? averageWorth.noTrump : averageWorth.trump
            return view.house.offer.map { .draw(keep: worth(of: $0, in: view) >= average) }
        case .play: return nil
        }
    }

    private static func hasLongSuit(_ cards: CardSet) -> Bool {
        Suit.allCases.contains { cards.of($0).count >= 4 }
    }

    private static func call(from cards: CardSet) -> NoTrumpCall? {
        func ranks(_ call: NoTrumpCall) -> Int {
            cards.reduce(0) { $0 + call.equivalent(of: $1).rank }
        }
        guard !hasLongSuit(cards),
            let best = NoTrumpCall.allCases.max(by: { ranks($0) < ranks($1) })
        else { return nil }
        let hasGoodTrump = best == .saras && Suit.allCases.contains { cards.of($0).count == 3 }
        return ranks(best) >= callRanksMin && !hasGoodTrump ? best : nil
    }

    private static func worth(of card: Card, in view: TableView) -> Int {
        (view.house.noTrump?.equivalent(of: card) ?? card).worth(trump: view.trump)
    }
}

extension Card {
    /// The rank, with trumps above all other cards.
    func worth(trump: Suit?) -> Int { suit == trump ? rank + 13 : rank }
}
