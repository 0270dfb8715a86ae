import ClusterModel
import Core
import Testing

@testable import StoreReplication

@Suite struct StoreLinksTests {
    /// Found by cluster seed 411954622242: a server stopped right after its start, and then got rooms.
    @Test func `a server that stopped before the view has not stored that view's rooms`() {
        let id = NodeID(rawValue: 1)
        let view = View(
            number: 2, lineage: GossipLimits.lineageMin, servers: [.init(id: id, instance: 1)],
            voters: Voters([VoterID(node: id, disk: 1)]))
        var links = StoreLinks()
        links.add(LinkID(1), to: ServerInstance(id: id, instance: 1))
        links.servers[0].hasStopped = true
        #expect(!links.isFlushed(view))
        links.servers[0].hasFlushed = true
        #expect(links.isFlushed(view))
    }
}
