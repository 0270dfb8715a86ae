import Core
import Game
import Link
import PlayerProtocol
import Testing

@testable import Gateway

/// Tests that a session continues in the table of another process.
@Suite struct SessionHandoverTests {
    @Test func `a seated player rejoins with the pending inputs, and the room sees no detach`()
        throws
    {
        var bench = TableBench()
        bench.join()
        _ = bench.player(#"{"type":"bots","id":2}"#)
        _ = bench.player(#"{"type":"trump","id":3,"suit":"H"}"#)
        _ = bench.server(anna, bench.output(6), .acknowledged(bench.id, index: 1, message: [2]))
        let sent = try bench.handOver()
        #expect(
            sent == [
                bench.rejoin(anna, after: 6), bench.input(anna, 2, .trump(.hearts), id: 3),
                .player(.watchPresence),
            ])
        #expect(bench.player(#"{"type":"bots"}"#) == [bench.input(anna, 3, .bots)])
    }

    @Test func `a player who was told to wait is told by the new process that the game runs`()
        throws
    {
        var bench = TableBench()
        bench.join()
        _ = bench.down(anna)
        _ = bench.after(.seconds(2))
        _ = try bench.handOver()
        #expect(
            bench.server(anna, .attached(bench.id, bench.attached(5), message: nil)) == [
                .send(ServerMessage.running())
            ])
    }

    @Test func `a session stays while a server may still act on its request`() {
        var bench = TableBench()
        _ = bench.player(#"{"type":"join","room":"\#(bench.room)","name":"Ana"}"#)
        #expect(bench.table.saved(bench.id) == nil)
        _ = bench.server(anna, .attached(bench.id, bench.attached(5), message: nil))
        #expect(bench.table.saved(bench.id) != nil)
        _ = bench.up(anna)
        #expect(bench.table.saved(bench.id) == nil)
    }

    @Test func `a queued player leaves the queue on the old link and enters it on the new one`()
        throws
    {
        var bench = TableBench()
        let lobby = try #require(bench.table.router.routeToLobby.node)
        _ = bench.player(#"{"type":"quick","id":1,"name":"Ana"}"#)
        _ = bench.server(lobby, .queued(bench.id, id: 1, position: 3))
        let sent = try bench.handOver()
        #expect(
            sent == [
                .to(lobby, .abandon(bench.id)),
                .to(lobby, .seek(bench.id, id: nil, name: "Ana", wasFull: false)),
            ])
    }
}
