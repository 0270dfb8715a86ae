import ClusterModel
import Core
import Testing

@testable import StoreMessages
@testable import StoreReplication

/// What must not keep the store from committing or delivering.
@Suite struct StoreProgressTests {
    @Test func `commits go on while the other machines catch up`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 3_000)
        for node in stage.nodes where node.id != stage.replicas[0].node {
            node.asleepUntil = .never
        }
        stage.holdsRequests = true
        stage.choose([stage.replicas[0]], minimum: 1)
        stage.run(for: 500)
        stage.post("m1")
        stage.run(for: 500)
        #expect(stage.seen["m1"] != nil)
    }

    @Test(arguments: [1, 2])
    func `only a busy store gathers urgent commands`(commands: Int) {
        let stage = StoreStage(seed: 1)
        stage.run(for: 3_000)
        let primary = stage.node(stage.replicas[0].node)
        for node in stage.nodes where node !== primary { node.asleepUntil = .never }
        stage.holdsRequests = true
        stage.choose([stage.replicas[0]], minimum: 1)
        stage.run(for: 500)
        var answers = 0
        for number in 0..<commands {
            stage.submit(.lookUp("m\(number)"), on: primary) { _ in answers += 1 }
        }
        while answers < commands { stage.run(for: 1) }
        stage.submit(.lookUp("next"), on: primary) { _ in }
        primary.machine.advance(to: stage.now)
        let waits = primary.machine.popEffect() == nil
        #expect(waits == (commands > 1))
        if waits { #expect((stage.now + 6).hasReached(primary.machine.nextDeadline)) }
    }

    @Test(arguments: [1, 2, 3])
    func `a commit needs two machines once three have caught up`(synced: Int) {
        let stage = StoreStage(seed: 1)
        let ids = stage.nodes.prefix(3).map(\.id)
        var roster = StoreRoster()
        let metadata = Metadata(modes: .all, state: .ready, disk: 1, lineage: stage.view.lineage)
        for id in ids { roster.update(id, instance: 1, .alive, metadata) }
        let list = StoreView(replicas: [.init(node: ids[0], instance: 1, state: .restarted)])
        let next = ReplicaChoice(list, in: stage.view, roster) { _ in true }.next(
            synced: Dictionary(uniqueKeysWithValues: ids.prefix(synced).map { ($0, 1) }),
            blocking: []
        ) { _ in false }
        #expect(next?.replicas.count == synced && next?.minimum == (synced == 3 ? 2 : 1))
    }

    @Test func `a replica keeps its log although gossip knows no other disk after a restart`()
        throws
    {
        let stage = StoreStage(seed: 1)
        let only = stage.nodes[0]
        only.disk.logBytesMax = 1 << 20
        stage.run(for: 3_000)
        let shared = try #require(only.disk.contents.state.position)
        stage.unknown = stage.nodes.dropFirst().map(\.id)
        stage.choose([.init(node: only.id, instance: 1, state: .current)], minimum: 1)
        stage.restart(only)
        stage.run(for: 3_000)
        #expect(stage.isServing)
        #expect(try only.disk.batches(after: shared, bytesMax: 1 << 20) != nil)
    }

    @Test(arguments: [1, 3])
    func `another node posts the events that the primary can't`(cutOff: Int) {
        let stage = StoreStage(seed: 1)
        stage.hasWebhooks = true
        stage.run(for: 3_000)
        let (primary, view) = (stage.replicas[0].node, stage.view.number)
        stage.cutOffFromSite =
            Array(
                stage.nodes.map(\.id).ring(from: primary).filter { $0 != primary }.prefix(
                    cutOff - 1)) + [primary]
        stage.post("m1")
        stage.run(for: 10_000)
        #expect(stage.delivered == ["m1"] && stage.view.number == view)
        stage.post("m2")
        stage.run(for: 500)
        #expect(stage.delivered == ["m1", "m2"])
    }

    @Test func `a courier that hangs is given up`() {
        let stage = StoreStage(seed: 1)
        stage.hasWebhooks = true
        stage.run(for: 3_000)
        stage.cutOffFromSite = stage.replicas.map(\.node)
        stage.nodes[3].asleepUntil = .never
        stage.post("m1")
        stage.run(for: 10_000)
        stage.cutOffFromSite = []
        stage.run(for: 25_000)
        #expect(stage.delivered == ["m1"])
    }
}
