import Core
import Game
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

@Suite struct SignOfLifeTests {
    private var bench: TableBench
    private let lobby: NodeID
    private let token = TokenFixture.signed(
        #"{"sub":"u1","exp":2000,"name":"Ana","hokm":{"pool":"a","entry":"e1"}}"#)
    private let ping = TableBench.Event.player(.ping)
    private let tryLater = TableBench.Event.player(.close(.tryLater))

    init() throws {
        bench = TableBench(authenticator: try TokenFixture().authenticator(mode: .required))
        for node in [anna, berta] { bench.table.linkUp(node, capabilities: .ours, now: bench.now) }
        lobby = try #require(bench.table.router.routeToLobby.node)
    }

    private mutating func ask(_ type: String, _ more: String = "") -> [TableBench.Event] {
        bench.player(
            #"{"type":"\#(type)","id":1,"room":"\#(bench.room)","auth":"\#(token)"\#(more)}"#)
    }

    private mutating func queue(confirms: Bool = false) {
        _ = ask("quick", #","confirms":\#(confirms)"#)
        _ = bench.server(lobby, .queued(bench.id, id: 1, position: 1))
    }

    private mutating func pong() -> [TableBench.Event] {
        bench.events { $0.table.heard($0.id, now: $0.now) }
    }

    private mutating func relink(_ node: NodeID) -> [TableBench.Event] {
        bench.events { $0.table.linkUp(node, capabilities: .ours, now: $0.now) }
    }

    private func confirmations(in events: [TableBench.Event]) -> [PlayerProtocol.Confirmation] {
        events.compactMap { event in
            switch event {
            case .to(_, .attach(_, _, _, _, let profile)): profile.confirmation
            case .to(_, .seek(_, _, _, _, _, _, _, let confirmation)): confirmation
            default: nil
            }
        }
    }

    @Test mutating func `a request is confirmed only by a Pong that follows the question`() {
        #expect(confirmations(in: ask("join")) == [.missing])
        #expect(pong().isEmpty)
        #expect(bench.server(anna, .contested(bench.id)) == [ping])
        #expect(confirmations(in: pong()) == [.given])
        #expect(confirmations(in: relink(anna)) == [.missing])
    }

    @Test mutating func `a late Pong is asked for again`() {
        _ = ask("join")
        _ = bench.server(anna, .contested(bench.id))
        _ = bench.after(.seconds(4))
        #expect(pong() == [ping])
        #expect(confirmations(in: pong()) == [.given])
    }

    @Test(arguments: [true, false])
    mutating func `a repeated request from the queue is never confirmed`(isInRoom: Bool) {
        queue()
        _ = relink(lobby)
        if isInRoom { _ = bench.server(lobby, .matched(bench.id, bench.room, isNew: false)) }
        #expect(bench.server(isInRoom ? anna : lobby, .contested(bench.id)).last == tryLater)
    }

    @Test mutating func `a request that was read after a standstill is never confirmed`() {
        bench.table.setStoodStill(true)
        _ = ask("join")
        #expect(bench.server(anna, .contested(bench.id)).last == tryLater)
    }

    @Test mutating func `a simple client answers a draw with a Pong`() {
        queue()
        #expect(bench.server(lobby, .drawn(bench.id)) == [ping])
        #expect(pong() == [.to(lobby, .present(bench.id))])
    }

    @Test mutating func `a page answers a draw with back, and with nothing else`() {
        queue(confirms: true)
        #expect(bench.server(lobby, .drawn(bench.id)) == [.send(ServerMessage.drawn)])
        #expect(pong().isEmpty && bench.player(#"{"type":"ping"}"#).count == 1)
        #expect(bench.player(#"{"type":"back"}"#) == [.to(lobby, .present(bench.id))])
    }

    @Test(arguments: [true, false])
    mutating func `a page from the queue displaces another session only with back`(isInRoom: Bool) {
        queue(confirms: true)
        if isInRoom { _ = bench.server(lobby, .matched(bench.id, bench.room, isNew: false)) }
        let question = bench.server(isInRoom ? anna : lobby, .contested(bench.id))
        #expect(question == [.send(ServerMessage.drawn)] && pong().isEmpty)
        #expect(confirmations(in: bench.player(#"{"type":"back"}"#)) == [.given])
    }

    @Test mutating func `an old sign of life takes no seat`() {
        queue()
        _ = bench.server(lobby, .drawn(bench.id))
        _ = pong()
        _ = bench.after(.seconds(26))
        let events = bench.server(
            lobby, .assigned(bench.id, bench.room, Seat.all[0], players: [Seat.all[0]]))
        guard case .to(lobby, .seek)? = events.first, events.count == 1 else {
            Issue.record("the session does not return to the queue: \(events)")
            return
        }
    }

    @Test(arguments: [true, false])
    mutating func `a paid table that comes late, or after a leave, is not shown`(isLate: Bool)
        throws
    {
        queue()
        let owner = try #require(bench.table.router.route(to: bench.room).node)
        _ = bench.server(lobby, .drawn(bench.id))
        _ = pong()
        _ = bench.server(
            lobby, .assigned(bench.id, bench.room, Seat.all[0], players: [Seat.all[0]]))
        _ = isLate ? bench.after(.seconds(8)) : bench.player(#"{"type":"leave","id":2}"#)
        let events = bench.server(owner, .attached(bench.id, bench.attached(5), message: [1]))
        #expect(events.first == .to(owner, .withdraw(bench.id, bench.room)))
        #expect(!events.contains(.player(.send([1]))))
    }

    @Test mutating func `a user whose entry a room refuses does not return to the queue`() throws {
        queue()
        let owner = try #require(bench.table.router.route(to: bench.room).node)
        _ = bench.server(
            lobby, .assigned(bench.id, bench.room, Seat.all[0], players: [Seat.all[0]]))
        let events = bench.server(owner, .refused(bench.id, .badEntry))
        #expect(events.contains(.player(.send(ServerMessage.badEntry))))
        #expect(events.last == .player(.close(.left)))
    }

    @Test mutating func `a balancer that is cut off refuses a request after a second`() {
        _ = bench.down(anna)
        _ = ask("join")
        #expect(bench.after(.seconds(2)).isEmpty)
        bench.table.setCutOff(true, now: bench.now)
        #expect(bench.after(.zero) == [.error(1, .unavailable)])
        _ = ask("join")
        #expect(bench.after(.milliseconds(900)).isEmpty)
        #expect(bench.after(.milliseconds(100)) == [.error(1, .unavailable)])
    }
}
