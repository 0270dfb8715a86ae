import ClusterModel
import Core
import Testing

@testable import StoreReplication

@Suite struct StoreRosterTests {
    @Test func `a replica links to all servers, and another disk to two`() {
        let ids = (1...40).map { NodeID(rawValue: $0) }
        var roster = StoreRoster()
        for id in ids {
            roster.update(id, instance: 1, .alive, Metadata(modes: .server))
        }
        let view = View(
            number: 1, lineage: GossipLimits.lineageMin, servers: [], voters: Voters([]),
            store: StoreView(replicas: [.init(node: ids[0], instance: 1, state: .current)]))
        #expect(roster.servers(for: ids[0], in: view) == Set(ids))
        #expect(roster.servers(for: ids[7], in: view) == [ids[7], ids[8]])
        #expect(roster.servers(for: ids[39], in: view) == [ids[39], ids[0]])
    }
}
