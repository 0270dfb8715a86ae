import Core
import Game
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

/// What a session tells each owner of its room about the client.
@Suite struct ProfileTests {
    private var bench = TableBench()
    private let profile = ClientProfile(picture: 3, key: 9)

    @discardableResult
    private mutating func join() -> [TableBench.Event] {
        let events = bench.player(
            #"{"type":"join","room":"\#(bench.room)","name":"A","picture":3,"key":9}"#)
        let attached = bench.attached(5)
        _ = bench.server(anna, .attached(bench.id, attached, message: [1]))
        return events
    }

    private func attach(_ node: NodeID, _ attach: Attach, _ profile: ClientProfile)
        -> TableBench.Event
    {
        .to(node, .attach(bench.id, id: nil, bench.room, attach, profile))
    }

    @Test mutating func `the profile and pending requests follow the room to its next owner`() {
        #expect(join() == [attach(anna, .join(name: "A", nil), profile)])
        _ = bench.player(#"{"type":"start"}"#)
        let rejoin = Rejoin(viewer: .seat(Seat(1)!), roomInstance: 77, version: 5)
        let expected = [
            attach(berta, .rejoin(rejoin), profile), bench.input(berta, 1, .table(.start)),
        ]
        #expect(bench.install(view(2, [berta])) == expected)
    }

    @Test mutating func `a spectator of whom the next owner has no record may watch again`() {
        _ = bench.player(#"{"type":"watch","room":"\#(bench.room)"}"#)
        var attached = bench.attached(5)
        attached.seat = nil
        _ = bench.server(anna, .attached(bench.id, attached, message: [1]))
        _ = bench.install(view(2, [berta]))
        #expect(
            bench.server(berta, .refused(bench.id, .badToken)).contains(.player(.close(.restart))))
    }

    @Test mutating func `a spectator who has sat down and lost the seat is not told to return`() {
        _ = bench.player(#"{"type":"watch","room":"\#(bench.room)"}"#)
        var attached = bench.attached(5)
        attached.seat = nil
        let seat = ServerMessage.seat(Seat.all[2], token: "token")
        _ = bench.server(
            anna, .attached(bench.id, attached, message: [1]),
            .output([bench.id], version: nil, message: seat))
        _ = bench.install(view(2, [berta]))
        let effects = bench.server(berta, .refused(bench.id, .badToken))
        #expect(effects.contains(.player(.close(.takenOver))))
    }
}
