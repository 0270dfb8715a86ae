import Core
import Game
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

/// Sessions of level 2.
@Suite struct LevelTests {
    private var bench = TableBench()
    private let profile = ClientProfile(level: 2, picture: 3, key: 9)

    @discardableResult
    private mutating func join(granted level: Int) -> [TableBench.Event] {
        let events = bench.player(
            #"{"type":"join","room":"\#(bench.room)","name":"A","level":2,"picture":3,"key":9}"#)
        var attached = bench.attached(5)
        attached.level = level
        _ = bench.server(anna, .attached(bench.id, attached, message: [1]))
        return events
    }

    private func attach(_ node: NodeID, _ attach: Attach, _ profile: ClientProfile)
        -> TableBench.Event
    {
        .to(node, .attach(bench.id, id: nil, bench.room, attach, profile))
    }

    @Test mutating func `the profile and pending requests follow the room to its next owner`() {
        #expect(join(granted: 2) == [attach(anna, .join(name: "A", nil), profile)])
        _ = bench.player(#"{"type":"start"}"#)
        let rejoin = Rejoin(viewer: .seat(Seat(1)!), roomInstance: 77, version: 5)
        let expected = [
            attach(berta, .rejoin(rejoin), profile), bench.input(berta, 1, .table(.start)),
        ]
        #expect(bench.install(view(2, [berta])) == expected)
    }

    @Test mutating func `a session that was granted level 1 rejoins without its profile`() {
        join(granted: 1)
        #expect(bench.install(view(2, [berta])) == [bench.rejoin(berta, after: 5)])
    }
}
