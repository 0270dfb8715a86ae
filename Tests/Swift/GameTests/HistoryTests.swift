import Core
import Testing

@testable import Game

@Suite struct HistoryTests {
    @Test func `the history returns the events after any stored version`() throws {
        var generator = SplitMix64(seed: 21)
        var table = try Table.started(target: 7, using: &generator)
        var expected: [UInt64: [Event]] = [:]
        var hands = 0
        while let (action, seat) = table.randomMove(using: &generator) {
            let events = try table.apply(action, by: seat, at: 0)
            expected[table.version] = events
            if Bool.random(using: &generator) {
                let talk = try table.apply(.say("round \(table.version)"), by: seat, at: 0)
                expected[table.version] = talk
            }
            if events.contains(where: { if case .deal = $0 { true } else { false } }) {
                hands += 1
                // The history reaches back to the start of the previous hand, and no further.
                if hands > 1 { #expect(table.commits(after: table.history.baseVersion - 1) == nil) }
            }
            let from = UInt64.random(
                in: table.history.baseVersion...table.version, using: &generator)
            let commits = try #require(table.commits(after: from))
            #expect(commits.map(\.version) == Array(from + 1..<table.version + 1))
            for commit in commits where expected[commit.version] != nil {
                #expect(commit.events == expected[commit.version])
            }
        }
        #expect(table.commits(after: table.version + 1) == nil)
        #expect(hands > 2)
    }

    @Test func `a long chat is dropped from the history, and the match continues`() throws {
        var generator = SplitMix64(seed: 22)
        var table = try Table.started(using: &generator)
        let text = String(repeating: "😀", count: 200)
        for _ in 0..<50 {
            try table.apply(.say(text), by: Seat.all[0], at: 0)
            #expect(table.snapshot(at: 0).count < Table.snapshotBytesMax)
        }
        for _ in 0..<2_000 {
            let isOnline = try #require(table.position.seats[0]).isOnline
            try table.apply(.presence(online: !isOnline), by: Seat.all[0], at: 0)
        }
        let (version, floor) = (table.version, table.history.baseVersion)
        #expect(floor > 1_000 && version - floor <= UInt64(TableHistory.Limits.entriesMax))
        let copy = try Table(snapshot: table.snapshot(at: 0), at: 0)
        #expect(copy.version == version)
        while let (action, seat) = table.randomMove(using: &generator) {
            try table.apply(action, by: seat, at: 0)
        }
    }

    /// Plays up to the last move of the hand, and returns that move.
    private func playHand(
        _ table: inout Table, using generator: inout SplitMix64
    ) throws -> (Action, Seat) {
        while let (action, seat) = table.randomMove(using: &generator) {
            var next = table
            let events = try next.apply(action, by: seat, at: 0)
            if events.contains(where: { if case .deal = $0 { true } else { false } }) {
                return (action, seat)
            }
            table = next
        }
        throw RuleViolation.matchOver
    }

    private func reconnect(_ table: inout Table) throws {
        let isOnline = try #require(table.position.seats[0]).isOnline
        try table.apply(.presence(online: !isOnline), by: Seat.all[0], at: 0)
    }

    @Test func `a snapshot can be read when a hand starts with a full history`() throws {
        var generator = SplitMix64(seed: 24)
        var table = try Table.started(target: 7, using: &generator)
        // One more than the limit, so that the history no longer has the previous hand.
        for _ in 0...TableHistory.Limits.entriesMax { try reconnect(&table) }
        let (last, seat) = try playHand(&table, using: &generator)
        while table.history.entries.count < TableHistory.Limits.entriesMax { try reconnect(&table) }
        try table.apply(last, by: seat, at: 0)
        #expect(try Table(snapshot: table.snapshot(at: 0), at: 0).version == table.version)
    }

    @Test(arguments: ["in the hand", "when the next has begun"])
    func `the newer half of a long chat stays in the history`(moment: String) throws {
        var generator = SplitMix64(seed: 25)
        var table = try Table.started(target: 7, using: &generator)
        let text = String(repeating: "😀", count: 200)
        let first = table.version
        for _ in 0..<5 { try table.apply(.say(text), by: Seat.all[0], at: 0) }
        if moment != "in the hand" {
            let (last, seat) = try playHand(&table, using: &generator)
            try table.apply(last, by: seat, at: 0)
        }
        let seen = table.version - 1
        #expect(table.commits(after: first) != nil)
        try table.apply(.say(text), by: Seat.all[0], at: 0)
        #expect(table.commits(after: first) == nil)
        #expect(table.commits(after: seen)?.count == 2)
        let copy = try Table(snapshot: table.snapshot(at: 0), at: 0)
        #expect(
            copy.commits(after: seen)?.map(\.events) == table.commits(after: seen)?.map(\.events))
        #expect(copy.history.base.handNumber == table.history.base.handNumber)
    }

    @Test func `a repeated move is recognised in its hand and in the next one`() throws {
        var generator = SplitMix64(seed: 23)
        var table = try Table.started(using: &generator)
        var made: [(card: Card, seat: Seat, mark: TurnMark)] = []
        while table.position.handNumber < 3,
            let (action, seat) = table.randomMove(using: &generator)
        {
            let mark = try #require(table.turn).mark
            if case .play(let card) = action {
                #expect(table.wasPlayed(card, by: seat, at: mark) == nil)
                made.append((card, seat, mark))
            }
            try table.apply(action, by: seat, at: 0)
            for past in made.suffix(20) where past.mark.hand >= table.position.handNumber - 1 {
                #expect(table.wasPlayed(past.card, by: past.seat, at: past.mark) == true)
                #expect(table.wasPlayed(past.card, by: past.seat.next, at: past.mark) == false)
            }
        }
        let first = made[0]
        #expect(table.wasPlayed(first.card, by: first.seat, at: first.mark) == false)
    }
}
