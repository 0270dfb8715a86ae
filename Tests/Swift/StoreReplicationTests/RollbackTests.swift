import ClusterModel
import Core
import MemoryStore
import Testing

@testable import StoreMessages
@testable import StoreReplication

/// Disks that were emptied or restored from a backup, and the list that guards against them.
@Suite struct StoreRollbackTests {
    /// Restarts all nodes, of which the third is late.
    private func expectWaitForThird(_ stage: StoreStage, keeping key: String) {
        for node in stage.nodes { stage.restart(node) }
        stage.nodes[2].asleepUntil = stage.now + 20_000
        stage.run(for: 19_000)
        #expect(!stage.isServing)
        stage.run(for: 5_000)
        #expect(stage.isServing)
        #expect(stage.replicas.allSatisfy { stage.node($0.node).disk.contents.entries[key] != nil })
    }

    @Test func `an emptied and a rolled-back disk wait for the third`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let backup = stage.nodes[0].disk.contents
        stage.post("m1")
        stage.run(for: 1_000)
        (stage.nodes[0].disk.contents, stage.nodes[1].disk.contents) = (backup, .init())
        expectWaitForThird(stage, keeping: "m1")
    }

    @Test func `two restarted disks that do not confirm each other wait for the third`() {
        let stage = StoreStage(seed: 1)
        var backups: [MemoryStorage.Contents] = []
        for key in ["m1", "m2", "m3", "m4"] {
            stage.run(for: 1_000)
            backups.append(stage.nodes[0].disk.contents)
            stage.post(key)
        }
        stage.run(for: 1_000)
        (stage.nodes[0].disk.contents, stage.nodes[1].disk.contents) = (backups[0], backups[3])
        expectWaitForThird(stage, keeping: "m4")
    }

    @Test func `a restarted replica waits for an absent one until that is forgotten`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let (first, absent) = (stage.nodes[0], stage.nodes[1])
        absent.asleepUntil = .never
        stage.failed = [absent.id]
        stage.choose([first, absent].map { .init(node: $0.id, instance: 1, state: .current) })
        stage.restart(first)
        stage.run(for: 20_000)
        #expect(!stage.isServing && first.machine.status.stall?.awaited == [absent.id])
        first.machine.dismiss(absent.id, now: stage.now)
        stage.run(for: 3_000)
        #expect(stage.isServing)
    }

    @Test func `the only replica restarts without waiting for a disk that was removed`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let only = stage.nodes[0]
        for node in stage.nodes.dropFirst() { node.asleepUntil = .never }
        stage.failed = stage.nodes.dropFirst().map(\.id)
        stage.choose([.init(node: only.id, instance: 1, state: .current)], minimum: 1)
        stage.restart(only)
        stage.run(for: 1_000)
        #expect(stage.isServing)
    }

    @Test func `two disks with the same rollback wait for a third that gossip does not know yet`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let backup = stage.nodes[0].disk.contents
        stage.post("m1")
        stage.run(for: 1_000)
        (stage.nodes[0].disk.contents, stage.nodes[1].disk.contents) = (backup, backup)
        stage.unknown = [stage.nodes[2].id]
        for node in stage.nodes { stage.restart(node) }
        stage.nodes[2].asleepUntil = stage.now + 2_000
        stage.run(for: 10_000)
        // The voters would give the role of an unknown node back.
        #expect(!stage.isServing && stage.replicas[0].node != stage.nodes[2].id)
        stage.introduceAll()
        stage.run(for: 10_000)
        #expect(stage.isServing)
        #expect(
            stage.replicas.allSatisfy { stage.node($0.node).disk.contents.entries["m1"] != nil })
    }

    @Test func `the primary lets the voters remove a failed server before it changes the list`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 3_000)
        let dead = stage.replicas[2].node
        (stage.failed, stage.servers) = ([dead], [.init(id: dead, instance: 1)])
        stage.node(dead).asleepUntil = .never
        stage.choose(stage.replicas)
        let number = stage.view.number
        stage.run(for: 500)
        #expect(stage.view.number == number)
        stage.run(for: 3_000)
        #expect(stage.isServing && !stage.replicas.contains { $0.node == dead })
    }

    @Test func `a replica may leave a list whose disks are all on one machine`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        var roster = StoreRoster()
        // The last two nodes have failed before their disks had caught up.
        for (index, machine) in ["a", "a", "a", "b", "c"].enumerated() {
            var metadata = Metadata(
                modes: .balancer, state: index == 2 ? .draining : .ready, disk: 1,
                lineage: stage.view.lineage)
            metadata.machine = machine
            roster.update(
                NodeID(rawValue: UInt64(index + 1)), instance: 1, index < 3 ? .alive : .failed,
                metadata)
        }
        let ids = stage.nodes.prefix(3).map(\.id)
        let list = StoreView(
            replicas: ids.map { .init(node: $0, instance: 1, state: .current) }, minimum: 2)
        let next = ReplicaChoice(list, in: stage.view, roster) { _ in true }.next(
            synced: Dictionary(uniqueKeysWithValues: ids.map { ($0, 1) }), blocking: []
        ) { _ in false }
        #expect(next?.replicas.map(\.node) == Array(ids.prefix(2)) && next?.minimum == 2)
    }

    @Test func `a rollback shows if a removed disk has more, also within one view`() {
        let stage = StoreStage(seed: 1)
        stage.nodes[3].asleepUntil = .never
        stage.run(for: 3_000)
        let backup = stage.nodes[0].disk.contents
        stage.post("m1")
        stage.run(for: 1_000)
        stage.nodes[2].asleepUntil = .never
        stage.post("m2")
        stage.run(for: 3_000)
        #expect(stage.replicas.count == 2)
        #expect(stage.view.store?.floor.view == backup.state.position?.view)
        for node in stage.nodes.prefix(2) {
            node.disk.contents = backup
            stage.restart(node)
        }
        stage.run(for: 10_000)
        #expect(stage.nodes.prefix(2).allSatisfy { $0.machine.status.servingView == nil })
    }

    @Test func `two disks that are rolled back below the floor wait for the third`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let backup = stage.nodes[0].disk.contents
        stage.post("m1")
        stage.run(for: 1_000)
        stage.restart(stage.nodes[1])
        stage.run(for: 2_000)
        (stage.nodes[0].disk.contents, stage.nodes[1].disk.contents) = (backup, backup)
        expectWaitForThird(stage, keeping: "m1")
    }

    @Test(arguments: [1, 2, 3], [false, true])
    func `the damaged replicas of a cluster wait for the operator`(listed: Int, restarts: Bool) {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        stage.post("m1")
        stage.run(for: 1_000)
        if restarts { stage.unknown = stage.nodes.dropFirst(listed).map(\.id) }
        stage.choose(Array(stage.replicas.prefix(listed)))
        for node in stage.nodes.prefix(listed) {
            node.disk.contents.damage(stamp: node.id.rawValue) { _ in false }
            if restarts { stage.restart(node) }
        }
        stage.run(for: 10_000)
        #expect(!stage.isServing)
        // The voters refuse a recovery while a replica is current.
        #expect(stage.replicas.allSatisfy { $0.state == .restarted })
    }

    @Test func `a recovery continues from the newest disk, although the voters have listed others`()
    {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        stage.post("m1")
        stage.run(for: 1_000)
        for node in stage.nodes.prefix(2) { node.disk.contents = .init() }
        for node in stage.nodes { stage.restart(node) }
        stage.choose(
            [0, 1, 3].map { .init(node: stage.nodes[$0].id, instance: 2, state: .founding) })
        stage.run(for: 5_000)
        #expect(
            stage.replicas.allSatisfy {
                $0.state == .current && stage.node($0.node).disk.contents.entries["m1"] != nil
            })
    }

    @Test func `first batches that have never committed are no sign of a rollback`() throws {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        for _ in 0..<3 {
            stage.choose(stage.replicas)
            let base = try #require(stage.nodes[2].disk.contents.state.position)
            var next = base
            (next.view, next.number) = (stage.view.number, base.number + 1)
            try stage.nodes[2].disk.write(
                [StoreBatch(base: base, position: next, rows: [])], keepsLog: true)
        }
        stage.choose(Array(stage.replicas.prefix(2)))
        for node in stage.nodes { stage.restart(node) }
        stage.run(for: 5_000)
        #expect(stage.isServing)
    }

    @Test(arguments: [1, 2])
    func `forgotten disks keep the minimum up only if one was listed`(listed: Int) {
        let stage = StoreStage(seed: 1)
        let list = StoreView(replicas: Array(stage.replicas.prefix(listed)), minimum: 2)
        let choice = ReplicaChoice(list, in: stage.view, StoreRoster()) { _ in true }
        let next = choice.next(synced: [list.replicas[0].node: 1], blocking: []) { _ in false }
        #expect(next?.minimum == listed)
    }
}
