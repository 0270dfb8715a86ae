import Core
import Game
import Gossip
import Testing

@testable import Link
@testable import RoomMessages
@testable import Rooms

@Suite struct PeerLinksTests {
    private let server = ServerInstance(id: NodeID(name: "s2"), instance: 1)

    private func batch(_ view: UInt64) -> FrameBatch<PeerFrame> {
        FrameBatch(view: view, frames: [.offered])
    }

    @Test func `batches that arrive before an answer can be sent are kept until it can`() {
        var links = PeerLinks(server: server)
        links.add(LinkID(1), .accepted)
        let receptions = [links.receive(batch(7)), links.receive(batch(8))]
        #expect(receptions == [.kept, .kept])
        links.add(LinkID(2), .dialled)
        let early = [links.takeEarlyBatches(), links.takeEarlyBatches()]
        #expect(early == [[batch(7), batch(8)], []])
        let reception = links.receive(batch(9))
        #expect(reception == .handle)
    }

    @Test func `batches from a link that broke are dropped, since the peer sends them again`() {
        var links = PeerLinks(server: server)
        links.add(LinkID(1), .accepted)
        _ = links.receive(batch(7))
        let wasRemoved = links.remove(LinkID(1))
        #expect(wasRemoved && links.isEmpty)
        links.add(LinkID(3), .accepted)
        links.add(LinkID(4), .dialled)
        let early = links.takeEarlyBatches()
        #expect(links.isConnected && early == [])
        let isRemovedAgain = links.remove(LinkID(1))
        #expect(!isRemovedAgain)
    }

    @Test func `the number of kept batches is limited`() {
        var links = PeerLinks(server: server)
        links.add(LinkID(1), .accepted)
        for _ in 0..<PeerLinks.earlyBatchesMax { _ = links.receive(batch(7)) }
        let reception = links.receive(batch(7))
        #expect(reception == .overflow)
    }
}
