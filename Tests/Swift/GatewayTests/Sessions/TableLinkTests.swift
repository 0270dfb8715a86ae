import Core
import Game
import Gossip
import Link
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

@Suite struct TableLinkTests {
    private let link = TableLink(room: TableBench.code(of: anna), instance: 5)

    private func join(_ fields: String) -> String {
        #"{"type":"join","id":1,"name":"Ana",\#(fields)}"#
    }

    private func request(in events: [TableBench.Event])
        -> (node: NodeID, room: RoomCode, table: LinkRequest?)?
    {
        guard case .to(let node, .attach(_, _, let room, _, let profile)) = events.last else {
            return nil
        }
        return (node, room, profile.table)
    }

    /// Links are in players' messages and browsers for ever, so these values never change.
    @Test func `a link has two codes of one region`() throws {
        let link = try #require(TableLink("k7m2qx0123456789ab"))
        #expect("\(link) \(link.code) \(link.spareCode)" == "K7M2QX0123456789AB K7M2QX K6P1KR")
        #expect(TableLink("K7M2QX") == nil && TableLink("K7M2QX0123456789AU") == nil)
    }

    @Test func `a table is missing only if neither of its codes has its room`() throws {
        var bench = TableBench()
        let first = try #require(request(in: bench.player(join(#""table":"\#(link)""#))))
        #expect(first.room == link.code && first.table == LinkRequest(link))
        let refusal = RoomFrame.refused(bench.id, .noSuchRoom)
        let second = try #require(request(in: bench.server(first.node, refusal)))
        #expect(second.room == link.spareCode)
        #expect(bench.server(second.node, refusal) == [.error(1, .noSuchRoom)])
    }

    @Test func `an unanswered opening is repeated under its code, and a rejoin lacks the link`()
        throws
    {
        var bench = TableBench()
        _ = bench.player(join(#""options":{"target":3},"table":"\#(link)""#))
        let again = try #require(request(in: bench.install(view(2, [berta]))))
        #expect(again.node == berta && again.room == link.code && again.table?.options?.target == 3)
        let attached = Attached(
            room: link.code, seat: Seat(0), roomInstance: 7, version: 1)
        _ = bench.server(berta, .attached(bench.id, attached, message: [1]))
        #expect(try #require(request(in: bench.install(view(3, [anna])))).table == nil)
    }

    @Test func `without a valid link, join ignores the new fields as earlier releases did`() throws
    {
        var bench = TableBench()
        let events = bench.player(join(#""room":"\#(link.code)","table":7,"options":"none""#))
        #expect(try #require(request(in: events)).table == nil)
    }
}
