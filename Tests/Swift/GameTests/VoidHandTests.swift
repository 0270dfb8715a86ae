import Core
import JSON
import PlayerProtocol
import TestSupport
import Testing

@testable import Game

@Suite struct VoidHandTests {
    private static let everyRule = (0...UInt8.max).compactMap(HouseRules.init(rawValue:))

    /// A table with a company whose match has begun.
    private func hosted(
        target: Int, rules: HouseRules = HouseRules(), using generator: inout SplitMix64
    ) throws -> Table {
        var options = TableOptions()
        (options.target, options.houseRules) = (target, rules)
        (options.isHosted, options.hasStandIn) = (true, true)
        var table = Table(
            identity: TableIdentity(
                room: .random(using: &generator), options: options, secret: .of(&generator)))
        for seat in options.seats {
            let guest = Guest(number: Guest.Number(seat.index + 1), picture: 0)
            try table.apply(.change(.seat(name: "p\(seat.index)", guest)), by: seat, at: 0)
        }
        try table.apply(.start, by: Seat.all[0], at: 0)
        return table
    }

    /// Makes random moves until the match is over or the condition holds.
    private func play(
        _ table: inout Table, using generator: inout SplitMix64,
        until isEnough: (Table) -> Bool = { _ in false }
    ) throws {
        while !isEnough(table), let (move, seat) = table.randomMove(using: &generator) {
            try table.apply(move, by: seat, at: 0)
        }
    }

    private func restart(_ table: inout Table, at now: Milliseconds = 0) throws {
        let isRestarted = table.restart(skipping: 1_000, at: now)
        try #require(isRestarted)
    }

    @Test(.tier(.check), arguments: everyRule, [false, true])
    func `the hand is dealt anew, and the match goes on from its snapshots`(
        rules: HouseRules, hasCompany: Bool
    ) throws {
        var generator = SplitMix64(seed: testSeed &+ UInt64(rules.rawValue))
        var table =
            try hasCompany
            ? hosted(target: 4, rules: rules, using: &generator)
            : Table.started(target: 4, rules: rules, using: &generator)
        for hand in [1, 6] {
            try play(&table, using: &generator) {
                $0.position.handNumber == hand && $0.position.hand?.plays.count == 5
            }
            let old = table
            try restart(&table, at: 500)
            #expect(table.version == old.version + 1_000)
            #expect(table.commits(after: old.version) == nil)
            #expect(table.commits(after: table.version)?.isEmpty == true)
            #expect(table.position.score == old.position.score)
            #expect(
                Seat.all.allSatisfy {
                    table.position.seats[$0.index] == old.position.seats[$0.index]
                })
            #expect(table.turn?.seat == old.position.hakem && table.turn?.kind == .trump)
            #expect(table.turn?.mark == TurnMark(hand: hand + 4, ply: 0))
            #expect(table.position.hand?.commitment != old.position.hand?.commitment)
            #expect(table.deadline == 30_500)
            let copy = try Table(snapshot: table.snapshot(at: 500), at: 500)
            #expect(copy.snapshot(at: 500) == table.snapshot(at: 500))
        }
        while let (move, seat) = table.randomMove(using: &generator) {
            var copy = try Table(snapshot: table.snapshot(at: 0), at: 0)
            let events = try table.apply(move, by: seat, at: 0)
            #expect(try copy.apply(move, by: seat, at: 0) == events)
        }
        #expect(try Table(snapshot: table.snapshot(at: 0), at: 0).position.isOver)
    }

    @Test func `a table without a running hand only skips versions`() throws {
        var generator = SplitMix64(seed: testSeed)
        var over = try hosted(target: 1, using: &generator)
        try play(&over, using: &generator)
        var waiting = over
        try waiting.apply(.change(.rematch), by: Seat.all[0], at: 0)
        for old in [over, waiting] {
            var table = old
            try restart(&table)
            table = try Table(snapshot: table.snapshot(at: 0), at: 0)
            #expect(table.version == old.version + 1_000 && table.deadline == nil)
            #expect(table.position.handNumber == old.position.handNumber)
            #expect(table.position.isOver == old.position.isOver)
            #expect(table.log.hands.count == 1 && table.log.events(ofHand: 1) != nil)
        }
    }

    @Test func `a paused match stays paused`() throws {
        var generator = SplitMix64(seed: testSeed)
        var table = try hosted(target: 7, using: &generator)
        for seat in Seat.all { try table.apply(.change(.absence(.open)), by: seat, at: 0) }
        try restart(&table)
        #expect(table.position.isPaused && table.deadline == nil && table.position.handNumber == 5)
    }

    @Test func `no card is confirmed for the void hand`() throws {
        var generator = SplitMix64(seed: testSeed)
        var table = try Table.started(using: &generator)
        try play(&table, using: &generator) {
            $0.position.hand?.plays.count == 9 && $0.position.handNumber == 2
        }
        let earlier = [table.position.lastPlays, try #require(table.position.hand).plays]
        try restart(&table)
        for plays in earlier {
            for ply in 0..<plays.count {
                let mark = TurnMark(hand: 2, ply: ply)
                #expect(table.wasPlayed(plays[ply].card, by: plays[ply].seat, at: mark) == false)
            }
        }
    }

    @Test(arguments: 2...4)
    func `the hands around void ones are listed and replayed as they were played`(players: Int)
        throws
    {
        var generator = SplitMix64(seed: testSeed)
        var table = try hosted(target: 4, rules: HouseRules(players: players), using: &generator)
        var played: [Int: [Event]] = [:]
        while let (move, seat) = table.randomMove(using: &generator) {
            let hand = table.position.handNumber
            if [1, 6, 10].contains(hand), table.position.hand?.plays.count == 3 {
                try restart(&table)
                played[hand] = nil
            } else {
                played[hand, default: []] += try table.apply(move, by: seat, at: 0)
            }
        }
        table = try Table(snapshot: table.snapshot(at: 0), at: 0)
        func moves(_ events: [Event]?) -> [Event]? {
            events?.filter {
                switch $0 {
                case .played, .trump, .trick, .hand: true
                default: false
                }
            }
        }
        let last = table.position.handNumber
        for hand in 1...last {
            #expect(moves(table.log.events(ofHand: hand)) == moves(played[hand]), "hand \(hand)")
        }
        let replay = try JSONValue.parse(
            #require(ServerMessage.replay(re: 1, hand: 5, of: table.log)))
        #expect(replay["hands"]?.int == last)
        var joined = JoinedMessage(
            re: 1, room: table.identity.room, seat: nil, token: nil, version: table.version,
            state: table.view(for: .spectator), remaining: nil)
        joined.company = CompanyView(table, startsIn: nil)
        let listed = try JSONValue.parse(joined.json())["state"]?["hands"]?.array
        #expect(listed?.compactMap { $0["hand"]?.int } == played.keys.sorted())
    }

    @Test func `a restart is refused before the longest match could run out of hand numbers`()
        throws
    {
        var generator = SplitMix64(seed: testSeed)
        var table = try hosted(target: 25, rules: HouseRules(players: 3), using: &generator)
        while table.restart(skipping: 1, at: 0) {}
        // This hand and 72 more.
        #expect(table.position.handNumber + 72 == Position.handNumberMax)
        let before = table.snapshot(at: 0)
        let isRestarted = table.restart(skipping: 1, at: 7)
        #expect(!isRestarted && table.snapshot(at: 0) == before)
        try play(&table, using: &generator)
        let copy = try Table(snapshot: table.snapshot(at: 0), at: 0)
        #expect(copy.log.events(ofHand: table.position.handNumber) != nil)
    }
}
