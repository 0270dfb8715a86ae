import Core
import Testing

@testable import Gossip

@Suite struct MigrationPlanTests {
    private func mixed() -> StoreNodes {
        StoreNodes(replicas: nil) { if $0 == 8 { $1.capabilities = .ofRelease03 } }
    }

    private func set(_ nodes: StoreNodes, _ change: (inout Metadata) -> Void) {
        nodes.change([8]) { change(&$0.metadata) }
        nodes.pass(.seconds(1))
    }

    private func endMigration(_ nodes: StoreNodes) {
        var request = ReplicaRequest(
            view: nodes.view.number, replicas: nodes.store.replicas, minimum: 2)
        request.endsMigration = true
        nodes.handle(.replicas(request), at: nodes.replicas[0])
    }

    @Test func `only the primary's request changes the side in use`() {
        let nodes = mixed()
        set(nodes) { $0.capabilities = .ours }
        #expect(nodes.store.phase == .entering && nodes.store.floor.view == nodes.view.number)
        endMigration(nodes)
        #expect(nodes.store.phase == .inUse)
        set(nodes) { $0.holdsKeepers = true }
        #expect(nodes.store.phase == .leaving)
        set(nodes) { $0.holdsKeepers = false }
        #expect(nodes.store.phase == .inUse)
        set(nodes) { $0.capabilities = .ofRelease03 }
        endMigration(nodes)
        #expect(nodes.view.store == nil)
    }

    @Test func `an old node that is away is awaited, and its return calls the migration off`() {
        let nodes = mixed()
        nodes.fail([8], as: .left)
        nodes.pass(.seconds(595))
        #expect(nodes.view.store == nil)
        nodes.pass(.seconds(10))
        #expect(nodes.view.store?.phase == .entering)
        nodes.restart([8])
        #expect(nodes.view.store == nil)
    }

    @Test func `a store that loses a replica before its use is founded again`() {
        let nodes = mixed()
        set(nodes) { $0.capabilities = .ours }
        let (floor, lost) = (nodes.store.floor, nodes.replicas[2])
        nodes.fail([lost])
        nodes.pass(.seconds(10))
        #expect(nodes.store.floor > floor && !nodes.replicas.contains(lost))
    }

    @Test(arguments: [false, true])
    func `a store without disks or without servers is left at once`(hasDisks: Bool) {
        let nodes = StoreNodes(replicas: nil) {
            if hasDisks { $1.modes = .balancer } else { $1.disk = .max }
        }
        #expect(nodes.view.usesStore)
        set(nodes) { ($0.capabilities, $0.modes) = (.ofRelease03, .server) }
        #expect(nodes.view.store == nil)
    }
}
