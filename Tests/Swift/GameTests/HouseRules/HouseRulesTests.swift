import Core
import Testing

@testable import Game

@Suite struct HouseRulesTests {
    /// The first hand among many seeds that fits the condition. Seat 1 is its hakem.
    private func hand(_ rules: HouseRules, where fits: (Hand) -> Bool = { _ in true }) -> Hand {
        var generator = SplitMix64(seed: testSeed)
        while true {
            let hand = Hand(
                number: 1, hakem: hakem, seed: .of(&generator), room: .random(using: &generator),
                variant: Variant(rules))
            if fits(hand) { return hand }
        }
    }

    private let other = Seat.all[0]
    private let hakem = Seat.all[1]

    @Test(
        arguments: [
            ([7, 0, 0], 0), ([0, 0, 7], 2), ([7, 1, 0], nil), ([7, 4, 3], nil), ([7, 4, 4], 0),
            ([3, 8, 1], nil), ([2, 8, 2], 1), ([8, 8, 0], nil), ([8, 8, 1], 2), ([6, 5, 6], 1),
        ] as [([Int], Int?)])
    func `three players play until the lead is safe, and a tie goes to the third`(
        tricks: [Int], winner: Int?
    ) {
        let counts = TeamCounts(even: tricks[0], odd: tricks[1], third: tricks[2])
        #expect(Variant(HouseRules(players: 3)).winner(tricks: counts)?.index == winner)
    }

    @Test func `three players get seventeen cards each, and none the two of clubs`() {
        let held = hand(HouseRules(players: 3)).held
        #expect((0..<4).map { held[$0].count } == [17, 17, 17, 0])
        #expect(
            Array(CardSet.full.subtracting(held[0].union(held[1]).union(held[2]))) == [Card("2C")])
    }

    @Test(arguments: [
        (NoTrumpCall.saras, "5H KH AS 2H", "KH"), (.naras, "5H AH 2S 3H", "3H"),
        (.takNaras, "5H AH 2H KH", "AH"), (.takNaras, "5H AS 2H KH", "2H"),
    ])
    func `without a trump the call decides which card of the suit led wins`(
        call: NoTrumpCall, cards: String, winner: String
    ) {
        var trick = Trick()
        for (seat, card) in zip(Seat.all, cards.split(separator: " ")) {
            trick.add(PlayedCard(seat: seat, card: Card(card)!))
        }
        #expect(trick.winner(trump: nil, noTrump: call)?.card == Card(winner))
    }

    @Test func `two players discard and draw until both hold thirteen cards`() throws {
        var hand = hand(HouseRules(players: 2))
        let deck = Shuffle.deck(from: hand.deal.seed)
        hand.name(trump: .hearts)
        #expect(throws: RuleViolation.notYourTurn) { try hand.check(deck[0], by: hakem) }
        #expect(throws: RuleViolation.notYourTurn) { try hand.apply(.draw(keep: true), by: hakem) }
        #expect(throws: RuleViolation.cardNotInHand) {
            try hand.apply(.discard(deck[5]), by: hakem)
        }
        for card in deck[0..<3] { _ = try hand.apply(.discard(card), by: hakem) }
        for card in deck[5..<7] { _ = try hand.apply(.discard(card), by: other) }
        for draw in 0..<21 {
            let (seat, keep, top) = (draw % 2 == 0 ? hakem : other, draw % 3 == 0, 10 + 2 * draw)
            #expect(hand.offer == deck[top])
            let events = try hand.apply(.draw(keep: keep), by: seat)
            #expect(hand.held[seat.index].contains(deck[keep ? top : top + 1]))
            #expect(events.contains(.house(seat, .burned(deck[keep ? top + 1 : top]))))
        }
        #expect(hand.held[0].count == 13 && hand.held[1].count == 13)
        #expect(hand.turnKind == .play && hand.turn == hakem)
    }

    @Test func `a repeated discard is recognised only for the seat that made it`() throws {
        var hand = hand(HouseRules(players: 2))
        hand.name(trump: .clubs)
        let (move, mark) = (HouseMove.discard(hand.firstPacket.lowest!), TurnMark(hand: 1, ply: 0))
        #expect(hand.wasMade(move, by: hakem, at: mark) == nil)
        _ = try hand.apply(move, by: hakem)
        #expect(hand.wasMade(move, by: hakem, at: mark) == true)
        #expect(hand.wasMade(move, by: other, at: mark) == false)
    }

    @Test func `only a hakem without a card above the ten gets a new deal, and only one`() throws {
        let rules = HouseRules(allowsRedeal: true)
        func isLow(_ cards: some Sequence<Card>) -> Bool { cards.allSatisfy { $0.rank < 9 } }
        var jack = hand(rules) { $0.firstPacket.map(\.rank).max() == 9 }
        #expect(throws: RuleViolation.notAllowed) { try jack.apply(.redeal, by: hakem) }
        var low = hand(rules) {
            isLow($0.firstPacket) && isLow(Shuffle.deck(from: $0.deal.seed, isRedeal: true)[..<5])
        }
        let before = low.firstPacket
        #expect(throws: RuleViolation.notTheHakem) { try low.apply(.redeal, by: other) }
        #expect(try low.apply(.redeal, by: hakem).first == .house(hakem, .redeal(before)))
        #expect(low.firstPacket != before)
        #expect(throws: RuleViolation.notAllowed) { try low.apply(.redeal, by: hakem) }
    }

    @Test func `a standard table refuses every move of the house rules`() {
        var hand = hand(HouseRules()) { $0.firstPacket.allSatisfy { $0.rank < 9 } }
        for move in (0...UInt8.max).compactMap(HouseMove.init) {
            #expect(throws: RuleViolation.notAllowed) { try hand.apply(move, by: hakem) }
        }
    }
}
