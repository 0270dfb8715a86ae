import Core
import Game
import JSON
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// Rooms that releases up to 0.5.0 stored without a company, and their tokens.
@Suite final class ConvertedRoomTests {
    private let stage = TableStage(players: 0)
    private var table: Table
    private var generator = SplitMix64(seed: 1)
    /// Each seat has had earlier players, and the last one was skipped far by restores.
    private let serials: [UInt32] = [0, 2, 5, 4_096]

    init() throws {
        let identity = stage.room.table.identity
        table = Table(
            identity: TableIdentity(
                room: identity.room, options: options(target: 7, turnSeconds: 30),
                secret: identity.secret))
        for seat in Seat.all { try table.apply(.sit(name: "P\(seat.index)"), by: seat, at: 0) }
    }

    private func play(until isDone: (Position) -> Bool) throws {
        if table.position.isWaiting { try table.apply(.start, by: south, at: 0) }
        while !isDone(table.position), let seat = table.turn?.seat {
            let move = Bot(.easy).choose(table.view(for: .seat(seat)), using: &generator)
            try table.apply(try #require(move), by: seat, at: 0)
        }
    }

    /// Writes the table in the former layout, with the sessions 0 to 3, and lets the stage read it.
    private func convert() throws {
        var writer = WireWriter()
        writer.byte(1)
        writer.bytes(table.snapshot(at: 0))
        for seat in Seat.all {
            writer.varint(UInt64(serials[seat.index]))
            writer.byte(1)
            InputLog(session: stage.connect(nil).session).encode(into: &writer)
        }
        for time in [nil, table.position.isOver ? Duration.seconds(5) : nil, nil] {
            writer.time(time)
        }
        stage.room = try Room(
            record: writer.bytes, revision: 1, settings: RoomSettings(), now: stage.now)
    }

    private func resume(_ seat: Seat, serial: UInt32? = nil, from version: UInt64 = 0)
        -> TableClient
    {
        let claim = SeatClaim(
            room: table.identity.room, seat: seat, roomInstance: table.instance,
            generation: serial ?? serials[seat.index] + 1, expires: .max)
        return stage.attach(stage.connect(nil), .resume(claim, version: version))
    }

    @Test func `a running match keeps its cards, its time and the events that a client has missed`()
        throws
    {
        try play { $0.handNumber == 4 && $0.hand?.plays.count == 6 }
        try convert()
        #expect(stage.room.table.version == table.version && stage.room.table.turn == table.turn)
        #expect(stage.room.table.remaining(at: stage.now.tableTime) == 30_000)
        #expect(
            stage.room.table.commits(after: table.version - 9)?.map(\.events)
                == table.commits(after: table.version - 9)?.map(\.events))
        for seat in Seat.all {
            let client = resume(seat)
            #expect(client.seat == seat && client.names == ["P0", "P1", "P2", "P3"])
            #expect(
                stage.room.table.view(for: .seat(seat)).cards == table.view(for: .seat(seat)).cards)
            #expect(client.state["options"]?["stand_in"] == false)
        }
    }

    @Test func `a former token opens its own seat alone, also after a takeover`() throws {
        try play { $0.hand?.plays.count == 2 }
        try convert()
        try stage.takeOver()
        #expect(resume(Seat.all[2], serial: 3).refusal == .badToken)
        // Read as a new token, this one would name the first player.
        let client = resume(Seat.all[3])
        #expect(client.seat == Seat.all[3])
        let next = stage.resume(client)
        #expect(stage.resume(next).seat == Seat.all[3])
        #expect(resume(Seat.all[3]).refusal == .badToken)
    }

    @Test func `the token of a player who has left gets nothing from the next one`() throws {
        try table.apply(.leave, by: south, at: 0)
        try convert()
        #expect(stage.join().seat == south)
        for serial: UInt32 in 0...1 { #expect(resume(south, serial: serial).refusal == .badToken) }
    }

    @Test func `a connected player keeps the seat`() throws {
        try play { $0.hand?.plays.count == 2 }
        try convert()
        let rejoin = Rejoin(
            viewer: .seat(Seat.all[1]), roomInstance: table.instance, version: table.version)
        #expect(stage.attach(stage[1], .rejoin(rejoin)).isIn)
    }

    @Test(arguments: [false, true])
    func `the last hand has a replay with the right score, and a rematch follows`(wasOver: Bool)
        throws
    {
        try play { !wasOver && $0.handNumber == 4 }
        try convert()
        let players = Seat.all.map { resume($0) }
        stage.play { stage.position.isOver }
        try stage.takeOver()
        #expect(!stage.room.table.isConceded)
        #expect(stage.ask(players[0], .replay(hand: 1)) == "no_replay")
        #expect(stage.ask(players[0], .replay(hand: stage.position.handNumber)) == "replay")
        let score = players[0].reply["events"]?.array?.last?["score"]?.array?.map(\.int)
        #expect(score == [Team.even, .odd].map { stage.position.score[$0] })
        for player in players { stage.ask(player, .again(isReady: true)) }
        #expect(stage.position.isRunning && stage.room.nextDeadline != nil)
        #expect(stage.room.expiry.overSince == nil && players[0].state["match"] == 2)
    }
}
