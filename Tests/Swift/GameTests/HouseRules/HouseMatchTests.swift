import Core
import TestSupport
import Testing

@testable import Game

@Suite struct HouseMatchTests {
    private static let everyRule = (1...UInt8.max).compactMap(HouseRules.init(rawValue:))

    @Test(arguments: everyRule)
    func `a match can continue from its snapshot after every move`(rules: HouseRules) throws {
        var generator = SplitMix64(seed: testSeed &+ UInt64(rules.rawValue))
        var table = try Table.started(target: 2, rules: rules, using: &generator)
        while let (move, seat) = table.randomMove(using: &generator) {
            // Much chat moves the base of the history into the middle of a hand.
            try table.apply(.say(String(repeating: "ش", count: 200)), by: seat, at: 0)
            var copy = try Table(snapshot: table.snapshot(at: 0), at: 0)
            let events = try table.apply(move, by: seat, at: 0)
            #expect(try copy.apply(move, by: seat, at: 0) == events)
        }
        #expect(table.position.score.highest >= 2)
        #expect(
            try Table(snapshot: table.snapshot(at: 0), at: 0).position.score == table.position.score
        )
    }

    @Test func `only the seat that discards or draws sees those cards`() throws {
        var generator = SplitMix64(seed: testSeed)
        var table = try Table.started(rules: HouseRules(players: 2), using: &generator)
        while table.turn?.kind != .play, let (move, seat) = table.randomMove(using: &generator) {
            let others: [Viewer] = [.spectator, .seat(Seat.all[1 - seat.index])]
            let burned = table.view(for: .seat(seat)).house.burned
            for house in others.map({ table.view(for: $0).house }) {
                #expect(house.offer == nil && house.burned.intersection(burned).isEmpty)
            }
            for event in try table.apply(move, by: seat, at: 0) {
                switch event {
                case .house(let owner, .burned), .house(let owner, .offer):
                    #expect(
                        (others + [.seat(seat)]).filter { event.visible(to: $0) != nil } == [
                            .seat(owner)
                        ])
                default: break
                }
            }
        }
    }

    /// The share of hands that a bot on seat 0, with its partner, wins against other bots.
    private func share(of own: BotStrength, against other: BotStrength, players: Int, hands: Int)
        throws -> Double
    {
        var generator = SplitMix64(seed: 7)
        let rules = HouseRules(players: players, allowsNoTrump: true, allowsRedeal: true)
        var wins = 0
        for _ in 0..<hands {
            var table = try Table.started(target: 1, rules: rules, using: &generator)
            if players == 4 {
                try table.apply(.house(.noTrump(.naras)), by: table.turn!.seat, at: 0)
            }
            while let seat = table.turn?.seat {
                let bot = Bot(Variant(rules).team(of: seat) == .even ? own : other)
                let move = bot.choose(table.view(for: .seat(seat)), using: &generator)
                try table.apply(#require(move), by: seat, at: 0)
            }
            if table.position.score.even > 0 { wins += 1 }
        }
        return Double(wins) / Double(hands)
    }

    @Test(arguments: [(2, 0.6), (3, 0.55), (4, 0.7)])
    func `the normal bot beats random play`(players: Int, shareMin: Double) throws {
        #expect(try share(of: .normal, against: .easy, players: players, hands: 100) >= shareMin)
    }

    @Test(.tier(.check), arguments: HouseRules.playersRange)
    func `the strong bot makes legal moves and wins hands`(players: Int) throws {
        #expect(try share(of: .strong, against: .easy, players: players, hands: 2) > 0)
    }

    @Test func `a stored table of format 2 opens whole`() throws {
        let golden = """
            025ff12ee48d010efb63c036071e00008901cf9607b8167a72cc7ff4c35ceae6f5a82d32c693d194\
            f5d4bdd75071a125030508706c6179657220300508706c617965722031000001010146f8cad1e9db\
            dff5f6f5f5f5f5f6f5f5f5f5f5f6f6f6f5f6f5f5f5f5060b0f13141920230c0510172c2d1c152704\
            31181e0036efc2d9c7c1f6f6f6f5f6f6f5f5f6f6f5f5f6f6f6b1ea01
            """
        let table = try Table(snapshot: Hex.decode(golden)!, at: 0)
        #expect(table.position.score == TeamCounts(even: 1))
        #expect(table.turn?.kind == .draw && table.turn?.mark == TurnMark(hand: 2, ply: 20))
        let cards = table.view(for: .seat(Seat.all[0])).cards.map(\.description)
        #expect(cards.joined(separator: " ") == "5S 6S 8S KS 2H TH KH 5C 6C AC")
        #expect(Hex.encode(table.snapshot(at: 0)) == golden)
    }
}
