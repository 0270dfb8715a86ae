import Core
import Testing

@testable import Gossip

@Suite struct ImportPlanTests {
    private func request(_ nodes: StoreNodes, endsImport: Bool) {
        var request = ReplicaRequest(
            view: nodes.view.number, replicas: nodes.store.replicas, minimum: 2)
        request.endsImport = endsImport
        nodes.handle(.replicas(request), at: nodes.replicas[0])
    }

    @Test func `only the primary's request ends an import`() {
        let nodes = StoreNodes(phase: nil)
        #expect(nodes.store.phase == .importing && nodes.store.floor.view == 10)
        request(nodes, endsImport: false)
        nodes.fail([8])
        nodes.pass(.seconds(10))
        #expect(nodes.store.phase == .importing)
        request(nodes, endsImport: true)
        #expect(nodes.store.phase == .inUse)
    }

    @Test(arguments: [Capabilities(rawValue: 0x1F), []])
    func `no import begins while a node of an earlier release runs`(capabilities: Capabilities) {
        let nodes = StoreNodes(phase: nil) { _, metadata in metadata.capabilities = capabilities }
        nodes.change(Array(0..<8)) { $0.metadata.capabilities = .ours }
        nodes.pass(.seconds(60))
        #expect(nodes.view.store == nil)
        nodes.fail([8], as: .left)
        nodes.pass(.seconds(2))
        #expect(nodes.view.store?.phase == .importing)
    }

    @Test func `no voter agrees to a view that drops the store`() {
        let view = StoreNodes().view
        let next = View(
            number: view.number + 1, lineage: view.lineage, servers: view.servers,
            voters: view.voters)
        #expect(!ViewRules.mayFollow(next, after: view))
    }
}
