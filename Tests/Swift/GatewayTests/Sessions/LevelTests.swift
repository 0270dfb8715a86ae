import Core
import Game
import Link
import PlayerProtocol
import Testing

@testable import Gateway

/// Sessions of level 2, with servers that have it and servers that do not.
@Suite struct LevelTests {
    private var bench = TableBench()
    private let profile = ClientProfile(level: 2, picture: 3, key: 9)

    private mutating func downgrade(_ node: NodeID) {
        _ = bench.events { $0.table.linkUp(node, version: 1, now: $0.now) }
    }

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

    @Test mutating func `an old server gets no profile and no new input`() {
        downgrade(anna)
        #expect(join(granted: 1) == [attach(anna, .join(name: "A", nil), ClientProfile())])
        #expect(bench.player(#"{"type":"start","id":2}"#) == [.error(2, .needsLevel2)])
        #expect(bench.install(view(2, [berta])) == [bench.rejoin(berta, after: 5)])
    }

    @Test mutating func `a new input that is pending is not resent to an old server`() {
        downgrade(berta)
        join(granted: 1)
        _ = bench.player(#"{"type":"start","id":2}"#)
        let expected = [bench.rejoin(berta, after: 5), .error(2, .needsLevel2)]
        #expect(bench.install(view(2, [berta])) == expected)
    }

    @Test mutating func `a client of level 2 has to resume when an old server takes its room`() {
        downgrade(berta)
        join(granted: 2)
        let events = bench.install(view(2, [berta]))
        #expect(events == [.to(anna, .detach(bench.id, bench.room)), .player(.close(.restart))])
    }

    @Test mutating func `a client has to resume when its room comes back at level 1`() {
        join(granted: 2)
        _ = bench.install(view(2, [berta]))
        let events = bench.server(berta, .attached(bench.id, bench.attached(5), message: nil))
        #expect(events.last == .player(.close(.restart)))
    }

    @Test mutating func `house rules are refused before they reach an old server`() {
        downgrade(anna)
        downgrade(berta)
        let events = bench.player(
            #"{"type":"create","id":1,"name":"A","level":2,"options":{"players":2}}"#)
        #expect(events == [.error(1, .notSupported)])
    }
}
