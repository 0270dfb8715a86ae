import Core
import Testing

@testable import Game

@Suite struct StrongBotTests {
    /// Tries every legal card with the rules of the table, and shares no code with `Endgame`.
    private func bruteForceWinner(after card: Card, in hand: Hand) -> Team {
        var hand = hand
        _ = hand.play(card)
        if let winner = hand.winner { return winner }
        let team = hand.turn.team
        let wins = hand.legalPlays(of: hand.turn).contains {
            bruteForceWinner(after: $0, in: hand) == team
        }
        return wins ? team : team.other
    }

    @Test func `the endgame finds the same winner as brute force`() throws {
        var generator = SplitMix64(seed: testSeed)
        var decisive = 0
        for round in 0..<120 {
            let table = try Table.playedAtRandom(plies: 32 + round % 12, using: &generator)
            let hand = try #require(table.position.hand)
            var endgame = Endgame()
            let cards = hand.legalPlays(of: hand.turn)
            let winners = cards.map { bruteForceWinner(after: $0, in: hand) }
            #expect(cards.map { endgame.winner(after: $0, in: table.world) } == winners)
            if Set(winners).count > 1 { decisive += 1 }
        }
        #expect(decisive > 0)
    }

    /// The team needs two tricks. The nine draws the last trump, and the king then wins in every
    /// deal. Playouts alone choose the five.
    @Test func `the strong bot takes a forced win in the last tricks`() throws {
        let view = try TableView.after(
            """
            AD 3D 2D 2S  AC 6C 4C 5C  AH 3H 4H 2H  TH 4S 5H 4D  5S JS QS AS  JH TS 6H 7C \
            KS 7H 3S 6S  KC QC TC 2C  8C 9H 8S 3C
            """, trump: .spades, holding: "9S 5D 8D KD")
        #expect(view.strongCard() == Card("9S"))
    }

    @Test func `likely worlds fit the cards seen so far, also after random plays`() throws {
        var generator = SplitMix64(seed: testSeed)
        for plies in 0..<48 {
            let table = try Table.playedAtRandom(plies: plies, using: &generator)
            let truth = table.world
            let situation = try #require(Situation(table.viewOnTurn, of: truth.turn))
            var worlds = LikelyWorlds(situation, after: table.viewOnTurn.plays, using: &generator)
            let world = worlds.next(using: &generator)
            #expect(world.own == truth.own)
            #expect(Seat.all.reduce(truth.playedCards) { $0.union(world.held[$1.index]) } == .full)
            for seat in Seat.all {
                #expect(world.held[seat.index].count == truth.held[seat.index].count)
                #expect(
                    !world.held[seat.index].contains { truth.voids.contains($0.suit, of: seat) })
            }
        }
    }

    /// Without inference, seat 3 would have the ace in a third of the worlds, and the hakem a third of
    /// the nine trumps.
    @Test func `the call and a lost trick make worlds less likely but not impossible`() throws {
        var generator = SplitMix64(seed: 1)
        let view = try TableView.after(
            "2H 3H KH 4H", trump: .spades, holding: "2S 5S 8S JS 6H 3D 7D 9D QD 4C 8C JC")
        let situation = try #require(Situation(view, of: Seat.all[2]))
        var worlds = LikelyWorlds(situation, after: view.plays, using: &generator)
        let drawn = (0..<500).map { _ in worlds.next(using: &generator) }
        #expect((5...110).contains(drawn.count { $0.held[3].contains(Card("AH")!) }))
        #expect(drawn.reduce(0) { $0 + $1.held[0].of(.spades).count } > 1_650)
    }

    /// This fails if the weights no longer fit the features.
    @Test func `the model alone plays legal cards and beats the rules of thumb`() throws {
        var generator = SplitMix64(seed: 1)
        var wins = 0
        for _ in 0..<500 {
            let start = try Table.playedAtRandom(plies: 0, using: &generator).world
            for team in Variant.standard.teams {
                var world = start
                while !world.isOver {
                    let card =
                        world.turn.team == team
                        ? PlayModel.trained.card(in: world) : RuleOfThumb.card(in: world)
                    if !world.legalPlays.contains(card) { Issue.record("\(card) is not legal") }
                    world.play(card)
                }
                if world.winner == team { wins += 1 }
            }
        }
        #expect(wins > 530)
    }

    @Test(arguments: [1, 5])
    func `a cancelled search stops at once with a legal card`(callsMax: Int) throws {
        var generator = SplitMix64(seed: 1)
        let view = try Table.playedAtRandom(plies: 0, using: &generator).viewOnTurn
        var calls = 0
        let card = view.strongCard {
            calls += 1
            return calls >= callsMax
        }
        #expect(calls == callsMax)
        #expect(view.legalPlays.contains(try #require(card)))
    }
}
