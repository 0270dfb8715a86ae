import Core
import Game
import PlayerProtocol
import Testing

@testable import Rooms

/// A part as a later release would add it. It stores a field that the record lacks today.
private enum LaterPart: RecordPart {
    static let tag: UInt8 = 0x7F

    static func isNeeded(by room: borrowing RoomState) -> Bool { room.restoration.informed != 0 }

    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Instant
    ) {
        writer.byte(room.restoration.informed)
        writer.text("a field that an even later release has appended")
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        room.restoration.informed = try reader.byte()
    }
}

@Suite struct RecordPartTests {
    private let later = RecordParts(all: RecordParts.current.all + [LaterPart.self])

    private func room(_ record: [UInt8], _ parts: RecordParts = .current) throws -> Room {
        try Room(record: record, revision: 1, settings: RoomSettings(), now: 5_000, parts: parts)
    }

    @Test(arguments: [true, false])
    func `a new part is stored, also as the only one`(isHosted: Bool) throws {
        let stage = TableStage(players: 1) { ($0.isHosted, $0.hasStandIn) = (isHosted, isHosted) }
        let plain = stage.room.record(at: stage.now)
        stage.room.state.restoration.informed = 5
        let record = stage.room.record(at: stage.now, parts: later)
        #expect(try room(record, later).state.restoration.informed == 5)
        #expect(try room(plain, later).state.restoration.informed == 0)
        #expect(try room(record).record(at: stage.now) == plain)
    }

    @Test(arguments: [RecordFormat.release03, .tagged])
    func `an unknown part hides no later one`(format: RecordFormat) throws {
        let stage = TableStage(players: 3)
        stage.send(stage[2], .leave)
        stage.ask(stage[0], .strength(.easy))
        stage.watch(name: "Bo")
        _ = stage.room.state.register(SignedUser(id: "u1"))
        stage.room.state.restoration.informed = 5
        stage.room.state.duty = .save
        stage.room.state.site?.terms.allowsHints = false
        stage.room.state.openedBy = TableLink("ABC2340123456789AB")
        stage.room.state.timeUsages[Seat.all[1]] = .init(key: 7, lapses: 2, lag: 300)
        for part in later.all where part.tag != Subscribers.tag {
            #expect(part.isNeeded(by: stage.room.state) == true)
        }
        let parts = RecordParts(format: format, all: later.all.reversed())
        let read = try room(stage.room.record(at: stage.now, parts: parts))
        #expect(read.record(at: stage.now) == stage.room.record(at: stage.now))
    }

    @Test func `tags are unique, and the parts of release 0_3_0 come first`() {
        let tags = RecordParts.current.all.map { $0.tag }
        #expect(Set(tags).count == tags.count && tags.starts(with: [0x51, 0x53, 0x52, 0x54]))
    }

    @Test func `a request of a later release is refused, and the game goes on`() {
        let stage = TableStage(players: 1)
        #expect(stage.ask(stage[0], .unknown(tag: 200, fields: [1])) == "not_supported")
        #expect(stage.ask(stage[0], .start) == "ok")
    }
}
