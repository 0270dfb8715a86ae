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
        stage.room.state.site?.terms.title = "Cup"
        stage.room.state.openedBy = TableLink("ABC2340123456789AB")
        stage.room.state.timeUsages[Seat.all[1]] = .init(key: 7, lapses: 2, lag: 300)
        for part in later.all where part.tag != Subscribers.tag {
            #expect(part.isNeeded(by: stage.room.state) == true)
        }
        let parts = RecordParts(format: format, all: later.all.reversed())
        let read = try room(stage.room.record(at: stage.now, parts: parts))
        #expect(read.record(at: stage.now) == stage.room.record(at: stage.now))
    }

    @Test func `the tagged parts are read as they were first written`() throws {
        func read(_ part: any RecordPart.Type, _ bytes: [UInt8], into room: inout RoomState) throws
        {
            var reader = WireReader(bytes.span.bytes)
            try part.decode(from: &reader, into: &room)
        }
        var room = TableStage(players: 1).room.state
        _ = room.register(SignedUser(id: "u1"))
        let terms: [UInt8] = [1, 13, 1, 11, 5, 3, 1, 1, 67, 6, 4, 1, 224, 212, 3]
        let traits: [UInt8] = [2, 10, 1, 8, 2, 3, 1, 1, 55, 3, 1, 1]
        try read(TaggedSiteRecord.self, [32] + terms + traits + [3, 3, 2, 5, 0], into: &room)
        try read(HostWatch.self, [11, 1, 2, 1, 7, 2, 1, 0, 3, 2, 1, 9], into: &room)
        let site = try #require(room.site)
        #expect(site.terms.title == "C" && site.terms.timeLimit == .seconds(60))
        #expect(site.users[0].traits.label == "7" && site.users[0].traits.isMuted)
        #expect(site.shares.spent == [.milliseconds(5), .zero])
        #expect(room.hostWatch.quiet?.key == 7 && room.hostWatch.idle == [9])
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
