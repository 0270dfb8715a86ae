import Core
import Gossip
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

    @Test func `rolled-back replicas do not overwrite a newer unlisted disk`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let backup = stage.nodes[0].disk.contents
        stage.post("m1")
        stage.run(for: 1_000)
        stage.choose(Array(stage.replicas.prefix(2)))
        (stage.nodes[0].disk.contents, stage.nodes[1].disk.contents) = (backup, backup)
        for node in stage.nodes { stage.restart(node) }
        stage.run(for: 20_000)
        #expect(!stage.isServing)
        #expect(stage.nodes[2].disk.contents.entries["m1"] != nil)
    }

    @Test(arguments: [0, 10])
    func `a damaged disk shows that the intact one was rolled back`(viewsBetween: Int) {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let backup = stage.nodes[0].disk.contents
        for _ in 0..<viewsBetween { stage.choose(stage.replicas) }
        if viewsBetween > 0 { stage.run(for: 1_000) }
        stage.post("m1")
        stage.run(for: 1_000)
        (stage.nodes[0].disk.contents, stage.nodes[1].disk.contents) = (backup, .init())
        stage.nodes[2].disk.contents.damage(stamp: 1) { _ in true }
        for node in stage.nodes { stage.restart(node) }
        stage.run(for: 20_000)
        #expect(!stage.isServing)
        #expect(stage.nodes[2].disk.contents.entries["m1"] != nil)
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

    @Test(arguments: [false, true])
    func `rolled-back replicas wait for a slow unlisted disk`(isOneEmpty: Bool) {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let backup = stage.nodes[0].disk.contents
        stage.post("m1")
        stage.run(for: 1_000)
        stage.choose(Array(stage.replicas.prefix(2)))
        (stage.nodes[0].disk.contents, stage.nodes[1].disk.contents) = (
            backup, isOneEmpty ? .init() : backup
        )
        for node in stage.nodes { stage.restart(node) }
        stage.nodes[2].asleepUntil = stage.now + (isOneEmpty ? 15_000 : 3_000)
        stage.run(for: 2_000)
        #expect(stage.nodes[0].machine.status.awaited == [stage.nodes[2].id])
        stage.run(for: 18_000)
        #expect(!stage.isServing)
    }

    enum Source: CaseIterable { case gossip, view }

    @Test(arguments: Source.allCases)
    func `a restarted replica without a second one waits for an absent disk until it is forgotten`(
        knownFrom source: Source
    ) {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let (only, absent) = (stage.nodes[0], stage.nodes[2])
        absent.asleepUntil = .never
        switch source {
        case .gossip: stage.failed = [absent.id]
        case .view: (stage.unknown, stage.unlisted) = ([absent.id], [absent.id])
        }
        stage.choose([.init(node: only.id, instance: 1, state: .current)])
        stage.restart(only)
        stage.run(for: 20_000)
        #expect(!stage.isServing && only.machine.status.awaited == [absent.id])
        only.machine.dismiss(absent.id, now: stage.now)
        stage.run(for: 3_000)
        #expect(stage.isServing)
    }

    /// Found by cluster seed 791627604238: a disk that no view named had the only intact copy.
    @Test func `a disk gets no batch before a view names it`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let other = stage.nodes[2]
        let before = other.disk.contents.state
        stage.holdsRequests = true
        stage.choose(stage.replicas.filter { $0.node != other.id })
        stage.run(for: 500)
        stage.post("m1")
        stage.run(for: 5_000)
        #expect(
            stage.nodes[0].disk.contents.entries["m1"] != nil && other.disk.contents.state == before
        )
        stage.holdsRequests = false
        stage.choose(stage.replicas)
        stage.run(for: 5_000)
        #expect(other.disk.contents.entries["m1"] != nil && stage.replicas.count == 3)
    }

    /// Found by cluster seed 791599604091.
    @Test func `the store waits for the view that records a rollback`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let (rolledBack, other) = (stage.nodes.prefix(2), stage.nodes[2])
        let backup = stage.nodes[0].disk.contents
        for key in ["m1", "m2", "m3"] {
            stage.post(key)
            stage.run(for: 500)
        }
        stage.holdsRequests = true
        stage.choose(stage.replicas.filter { $0.node != other.id })
        for node in rolledBack {
            node.disk.contents = backup
            stage.restart(node)
        }
        stage.run(for: 3_000)
        var roster = StoreRoster()
        var metadata = Metadata(
            modes: .balancer, state: .ready, version: "0.4.0", disk: 1, lineage: stage.view.lineage)
        metadata.capabilities.insert(.store)
        for node in rolledBack { roster.update(node.id, instance: node.instance, .alive, metadata) }
        for node in rolledBack {
            node.machine.update(
                view: stage.view, roster: roster, seesMajority: true, now: stage.now)
        }
        stage.run(for: 20_000)
        #expect(!stage.isServing)
    }

    @Test func `a rollback stays known when the disk that shows it has gone`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        let (only, other) = (stage.nodes[0], stage.nodes[2])
        let backup = only.disk.contents
        for key in ["m1", "m2", "m3"] {
            stage.post(key)
            stage.run(for: 500)
        }
        stage.choose([.init(node: only.id, instance: 1, state: .current)])
        only.disk.contents = backup
        stage.restart(only)
        stage.run(for: 5_000)
        for node in [stage.nodes[1], other] { node.asleepUntil = .never }
        stage.unknown = [stage.nodes[1].id, other.id]
        stage.restart(only)
        stage.run(for: 20_000)
        #expect(!stage.isServing)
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
            (metadata.machine, metadata.capabilities) = (machine, .ours)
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

    @Test(arguments: [true, false])
    func `a single replica commits nothing alone beside two other machines`(canRequest: Bool) {
        let stage = StoreStage(seed: 1)
        stage.run(for: 3_000)
        (stage.holdsRequests, stage.seesMajority, stage.unlisted) = (true, canRequest, [])
        stage.choose([stage.replicas[0]], minimum: 1)
        stage.run(for: 500)
        stage.post("m1")
        stage.run(for: 500)
        #expect(stage.seen["m1"] == nil)
        (stage.holdsRequests, stage.seesMajority) = (false, true)
        stage.choose(stage.replicas)
        stage.run(for: 3_000)
        stage.post("m1")
        stage.run(for: 500)
        #expect(stage.seen["m1"] != nil)
    }
}
