import Core
import Game
import Link
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

/// Tests that a spectator or a queued player keeps the place on another balancer.
@Suite struct MoveTicketTests {
    var bench = TableBench()

    private mutating func watch() {
        _ = bench.player(#"{"type":"watch","id":1,"room":"\#(bench.room)"}"#)
        _ = bench.server(anna, .attached(bench.id, bench.attached(5, seat: 4), message: nil))
    }

    @Test mutating func `a client is asked to move only when it has a place`() {
        #expect(bench.moveToken() == nil)
        _ = bench.player(#"{"type":"join","room":"\#(bench.room)","name":"Ana"}"#)
        #expect(bench.moveToken() == nil)
        _ = bench.server(anna, .attached(bench.id, bench.attached(5), message: nil))
        #expect(bench.moveToken() != nil)
        _ = bench.down(anna)
        #expect(bench.moveToken() != nil)
    }

    @Test mutating func `a spectator asks for the place of the former session`() throws {
        watch()
        let (former, sent) = try bench.move()
        let frame = GatewayFrame.attach(bench.id, id: 9, bench.room, .replace(former, version: 5))
        #expect(sent == [.to(anna, frame)])
    }

    @Test mutating func `a queued player names the former session until the lobby has answered`()
        throws
    {
        let lobby = try #require(bench.table.router.routeToLobby.node)
        _ = bench.player(#"{"type":"quick","id":1,"name":"Ana"}"#)
        _ = bench.server(lobby, .queued(bench.id, id: 1, position: 3))
        let (former, sent) = try bench.move()
        #expect(sent == [.to(lobby, .seek(bench.id, id: 9, name: "Ana", replaces: former))])
        #expect(
            bench.server(lobby, .queued(bench.id, id: 9, position: 3)) == [
                .send(ServerMessage.queued(re: 9, position: 3))
            ])
        #expect(bench.up(lobby) == [.to(lobby, .seek(bench.id, id: nil, name: "Ana"))])
    }

    @Test mutating func `a ticket is no seat token, and is refused when it is changed or old`()
        throws
    {
        watch()
        let found = bench.moveToken()
        let token = try #require(found)
        let tokens = TableBench.tokens
        #expect(tokens.open(token) == nil)
        #expect(MoveTicket.open(token, with: tokens, wallClock: 2_000) != nil)
        #expect(MoveTicket.open(token, with: tokens, wallClock: 700_000) == nil)
        #expect(MoveTicket.open("AAAA" + token.dropFirst(4), with: tokens, wallClock: 2_000) == nil)
        #expect(MoveTicket.open(token, with: SeatTokens(), wallClock: 2_000) == nil)
    }

    @Test mutating func `a connection beyond a limit takes no place with a ticket`() throws {
        watch()
        let found = bench.moveToken()
        let token = try #require(found)
        bench = TableBench()
        bench.table.open(bench.id, mayOnlyReturn: true, now: bench.now)
        #expect(
            bench.player(#"{"type":"resume","id":1,"token":"\#(token)","version":5}"#) == [
                .error(1, .overloaded)
            ])
    }
}
