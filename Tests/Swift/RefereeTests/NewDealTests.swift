import Core
import Game
import JSON
import PlayerProtocol
import Testing

@testable import Referee

/// The server of a table crashes in the second hand, and the players return.
@Suite struct NewDealTests {
    /// A table whose messages go to a referee.
    private struct Stage {
        var table: Table
        var referee = MatchReferee()
        private var joins = 0

        init(joined: [Seat] = Array(Seat.all)) throws {
            table = Table(
                identity: TableIdentity(
                    room: try #require(RoomCode("K7M2QX")), options: TableOptions(),
                    secret: try #require(Seed(bytes: [UInt8](repeating: 1, count: 32)))))
            for seat in Seat.all {
                try table.apply(.sit(name: "p\(seat.index)"), by: seat, at: 0)
                _ = referee.addViewer()
            }
            try table.apply(.start, by: Seat.all[0], at: 0)
            for seat in joined { try rejoin(seat) }
        }

        /// All players lose their connections, and get the state on new ones.
        mutating func rejoin(changing change: (inout JSONValue) -> Void = { _ in }) throws {
            for seat in Seat.all { referee.disconnected(seat.index) }
            for seat in Seat.all { try rejoin(seat, changing: change) }
        }

        mutating func rejoin(_ seat: Seat, changing change: (inout JSONValue) -> Void = { _ in })
            throws
        {
            joins += 1
            var joined = try JSONValue.parse(
                JoinedMessage(
                    re: nil, room: table.identity.room, seat: seat, token: "t\(joins)",
                    version: table.version, state: table.view(for: .seat(seat)), remaining: nil
                ).json())
            var state = joined["state"] ?? .null
            change(&state)
            joined["state"] = state
            referee.connected(seat.index)
            referee.received(joined, by: seat.index)
        }

        mutating func play(isShown: Bool = true, until isEnough: (Position) -> Bool) throws {
            while !isEnough(table.position), let turn = table.turn {
                let card = table.view(for: .seat(turn.seat)).legalPlays.first { _ in true }
                let events = try table.apply(
                    card.map { .play($0) } ?? .trump(.spades), by: turn.seat, at: 0)
                for seat in Seat.all where isShown {
                    let frame = EventFrame.json(events, version: table.version, for: .seat(seat))
                    referee.received(frame ?? [], by: seat.index)
                }
            }
        }

        mutating func restore(_ checkpoint: Table, skipping versions: UInt64 = 1_000) throws {
            table = checkpoint
            let isRestarted = table.restart(skipping: versions, at: 0)
            try #require(isRestarted)
        }

        var faults: Set<Fault.Requirement> { Set(referee.faults.map(\.requirement)) }
    }

    private var stage: Stage
    private let firstHand: Table
    private let secondHand: Table

    init() throws {
        stage = try Stage()
        firstHand = stage.table
        try stage.play { $0.handNumber == 2 }
        secondHand = stage.table
        try stage.play { $0.hand?.plays.count == 10 }
    }

    @Test(arguments: 1...2)
    mutating func `new deals are counted, and the match goes on`(count: Int) throws {
        try stage.restore(secondHand)
        if count == 2 { try stage.restore(stage.table) }
        try stage.rejoin()
        try stage.play { $0.isOver }
        #expect(stage.referee.faults == [] && stage.referee.isOver)
        #expect(stage.referee.newDeals == count)
    }

    @Test mutating func `players may notice the crash one after the other`() throws {
        try stage.restore(secondHand)
        for seat in Seat.all {
            stage.referee.disconnected(seat.index)
            try stage.rejoin(seat)
        }
        try stage.play { $0.handNumber == 4 }
        #expect(stage.referee.faults == [] && stage.referee.newDeals == 1)
    }

    @Test mutating func `a hand may have ended that no player saw`() throws {
        try stage.play(isShown: false) { $0.handNumber == 3 }
        try stage.restore(stage.table)
        try stage.rejoin()
        stage.referee.received(["type": "notice", "code": "dealt_anew", "text": "anew"], by: 0)
        #expect(stage.referee.faults == [] && stage.referee.newDeals == 1)
    }

    @Test mutating func `a caller can demand that no hand is dealt anew`() throws {
        stage.referee.allowsNewDeals = false
        try stage.play(isShown: false) { $0.handNumber == 3 }
        try stage.rejoin()
        #expect(stage.referee.faults == [] && stage.referee.newDeals == 0)
        try stage.restore(stage.table)
        try stage.rejoin()
        #expect(stage.faults == [.newDeal])
    }

    @Test mutating func `a finished hand must not be undone`() throws {
        try stage.restore(firstHand)
        try stage.rejoin()
        #expect(stage.faults == [.stateDiffers])
    }

    @Test mutating func `a version must not come again`() throws {
        try stage.restore(secondHand, skipping: 1)
        try stage.rejoin()
        #expect(stage.faults.contains(.versionOrder))
    }

    @Test(arguments: [0, 7, 9], [0, 100])
    mutating func `a hand must not continue from an older state`(cards: Int, versions: Int) throws {
        stage.table = secondHand
        try stage.play(isShown: false) { $0.hand?.plays.count == cards }
        for _ in 0..<versions { try stage.table.apply(.say("hi"), by: Seat.all[0], at: 0) }
        try stage.rejoin()
        #expect(stage.faults == [versions == 0 ? .versionOrder : .stateDiffers])
    }

    @Test(arguments: [false, true], [false, true])
    func `a new deal may lack only a player whose request got no seat`(
        isRefused: Bool, hasSeat: Bool
    ) throws {
        var stage = try Stage(joined: Seat.all.filter { hasSeat || $0.index != 1 })
        if isRefused {
            stage.referee.sent(["type": "join", "room": "K7M2QX", "name": "p1", "id": 1], by: 1)
            stage.referee.received(
                ["type": "error", "re": 1, "code": "unavailable", "message": "try again"], by: 1)
        }
        try stage.restore(stage.table)
        for seat in Seat.all { stage.referee.disconnected(seat.index) }
        try stage.rejoin(Seat.all[0]) { state in
            var seats = state["seats"]?.array ?? []
            seats[1]["bot"] = true
            state["seats"] = .array(seats)
        }
        let expected = isRefused && !hasSeat ? [] : ["p1 lost seat 1 in a new deal"]
        #expect(stage.referee.faults.map(\.detail) == expected)
    }

    @Test(arguments: ["hakem", "commitment", "hand", "target", "seats"])
    mutating func `a new deal must not change anything else`(field: String) throws {
        let commitment = try #require(secondHand.position.hand).commitment
        let hakem = try #require(secondHand.position.hakem)
        let wrong: JSONValue = [
            "hakem": .int(Int64(hakem.next.index)), "hand": 2, "target": 9,
            "commitment": .string(Hex.encode(commitment.bytes)),
            "seats": .array([1, 0, 2, 3].map { ["name": .string("p\($0)"), "bot": false] }),
        ]
        try stage.restore(secondHand)
        try stage.rejoin { $0[field] = wrong[field] }
        #expect(stage.faults == (field == "seats" ? [.ownSeat, .stateDiffers] : [.stateDiffers]))
    }
}
