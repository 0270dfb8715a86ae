import Testing

@testable import Game

@Suite struct NaturalCardTests {
    /// In each position, the samples of some seeds favour a wasteful card by chance.
    @Test(arguments: [
        // A higher card than needed on a lost trick, and on the partner's trick.
        (
            "9C JC 6C 2C  AH 3H 8H 2H  QC", Suit?.some(.diamonds),
            "TS QS AS 4H 7H JH QH KH 2D 7C TC", "7C"
        ),
        ("TD QD KD AD  AC 2C 3C 7C  2S 3S KS", .hearts, "6S JS 9H TH QH 2D 6D 8D JD 8C JC", "6S"),
        (
            "7H AH 3H 4H  AS 3S 4S 2S  8S 9S QS 5S  KH 3D 2H", .diamonds,
            "5H 6H TH 8D AD 2C 6C TC KC AC", "5H"
        ),
        // An undertrump.
        (
            """
            QS 2S 4S 6S  KS 5S JS 8S  KC 5C 2C 3C  KD 2D 3D 5D  8D 4D AD 9D  4C 6C AC 7C  AS 7S QC
            """, .clubs, "3H 7H JH QH KH QD JC", "3H"
        ),
        // A discarded jack.
        (
            "2D 9D AD TD  8D QD KD 2S  8H 5H TH AH  2H QH 7H 6H  6D", .diamonds,
            "3S 5S 9S KS JH 7C 8C 9C QC", "3S"
        ),
        // Without a trump: a jack under the partner's king, and a trick that the last seat can take.
        ("6H QH 5S 2H  KH 2C", nil, "7S JS 3H 4H 5H JH 4D 5D 6C 7C TC AC", "3H"),
        ("7C KC AC 6C  9D QD 4D 3D  2S 5S JS", nil, "6S AS 2H 3H 4H 6H QH 2D 6D TD 8C", "AS"),
    ])
    func `among equally good cards the strong bot plays the natural one`(
        plays: String, trump: Suit?, cards: String, natural: String
    ) throws {
        let view = try TableView.after(plays, trump: trump, holding: cards)
        for seed in UInt64(1)...4 {
            #expect(view.strongCard(seed: seed) == Card(natural), "seed \(seed)")
        }
    }

    /// Few spades are left, so the last seat would often trump the partner's ace.
    @Test func `the strong bot trumps the partner's ace where that clearly wins more`() throws {
        let view = try TableView.after(
            "QS 2S 4S 6S  KS 5S JS 8S  KC 5C 2C 3C  KD 2D 3D 5D  8D 4D AD 9D  4C 6C AC 7C  AS 7S",
            trump: .clubs, holding: "5H 8H 6D 7D TD JD QC")
        #expect(view.strongCard() == Card("QC"))
    }

    /// Spades are trump.
    @Test(arguments: [
        ("AH", "3H QH 2S", "3H"),
        ("9H", "3H TH JH AH", "3H TH AH"),
        ("JH 2H", "3H KH AH", "3H KH"),
        ("QH 2H", "3H KH AH", "3H"),
        ("QH 2H", "3H AH", "3H AH"),
        ("4H 5H 9H", "3H TH AH", "TH"),
        ("4H AH 9H", "2S 3D 7D 4C", "3D 4C"),
        ("AH 2H", "2S 3D", "3D"),
        ("9H 2H", "2S 8S 3D", "2S 3D"),
        ("9H KS", "2S AD", "AD"),
        ("AH KS", "2S 5S", "2S"),
        ("AH KS", "AD QC", "QC"),
        ("AH KS", "3D QC", "3D"),
    ])
    func `a card is natural if no cheaper one does as much for the trick`(
        plays: String, cards: String, natural: String
    ) throws {
        let view = try TableView.after(plays, trump: .spades, holding: cards)
        let seat = try #require(view.turn?.seat)
        for trick in [
            Situation(view, of: seat)?.openTrick, HouseSituation(view, of: seat).openTrick,
        ] {
            let trick = try #require(trick)
            let found = CardSet(trick.legalPlays.filter(trick.isNatural))
            #expect(found == CardSet(natural.split(separator: " ").map { Card($0)! }))
        }
    }

    @Test(arguments: [(0, 0, "3H"), (30, 20, "3H"), (9, 0, "3H"), (10, 0, "QH"), (40, 10, "QH")])
    func `a wasteful card needs a lead of more than three standard deviations`(
        better: Int, worse: Int, card: String
    ) throws {
        let view = try TableView.after("AH", trump: .spades, holding: "3H QH")
        let trick = Situation(view, of: Seat.all[1])?.openTrick
        var queen = Contender(Card("QH")!, in: trick, headStart: 1)
        var three = Contender(Card("3H")!, in: trick, headStart: 0)
        for world in 0..<better + worse {
            queen.add(world < better ? 1 : -1)
            three.add(world < better ? -1 : 1)
        }
        #expect(Contender.best(of: [queen, three]).card == Card(card))
    }
}
