import ClusterModel
import Core
import FaultInjection
import TestSupport
import Testing

@testable import StoreMessages

@Suite struct StoreReplicationTests {
    @Test(arguments: TestSeed.series(count: Rounds.share(of: 120)))
    func `a result is never lost, changed or denied under random faults`(seed: UInt64) {
        let stage = StoreStage(seed: seed)
        stage.run(for: 1_000)
        var backups = stage.nodes.map(\.disk.contents)
        stage.isLossy = true
        for step in 0..<300 {
            stage.post("m\(step / 6)")
            stage.lookUp("m\(step / 6 - step % 2)")
            let index = Int(stage.random.next() % 4)
            let node = stage.nodes[index]
            switch stage.random.next() % 40 {
            case 0: stage.restart(node)
            case 1...4: stage.choose(stage.replicas.shuffled(using: &stage.random))
            case 5: node.asleepUntil = stage.now + 2_000
            case 6: node.disk.writeFailure = StoreFailure("full")
            case 7...20: node.disk.writeFailure = nil
            case 21...24: backups[index] = stage.chance(3) ? .init() : node.disk.contents
            // One disk at a time loses data.
            case 25 where stage.replicas.allSatisfy { $0.state == .current }:
                node.disk.contents = backups[index]
                for each in stage.chance(2) ? stage.nodes : [node] { stage.restart(each) }
            default: break
            }
            stage.run(for: stage.chance(3) ? 300 : 5)
        }
        stage.isLossy = false
        for node in stage.nodes { node.disk.writeFailure = nil }
        stage.run(for: 20_000)
        stage.post("last")
        stage.run(for: 1_000)
        #expect(stage.replicas.count == 3 && stage.seen["last"] != nil)
        #expect(stage.delivered == Set(stage.seen.keys))
        for replica in stage.replicas {
            #expect(
                stage.node(replica.node).disk.contents.entries.mapValues(\.entry.fingerprint)
                    == stage.seen)
        }
    }

    @Test func `a new disk catches up while commits go on`() {
        let stage = StoreStage(seed: 1)
        for node in stage.nodes { node.disk.logBytesMax = 1 << 20 }
        stage.run(for: 1_000)
        for number in 0..<200 { stage.post("old\(number)") }
        stage.run(for: 5_000)
        stage.nodes[2].disk.writeFailure = StoreFailure("full")
        var count = 0
        while count < 200, !stage.replicas.contains(where: { $0.node == stage.nodes[3].id }) {
            count += 1
            stage.post("new\(count)")
            stage.run(for: 10)
        }
        #expect(count < 200 && stage.seen.count > 205)
        #expect(Set(stage.nodes[3].disk.contents.entries.keys).isSuperset(of: stage.seen.keys))
    }

    @Test func `a store that begins anew has no pause from the clock of the former one`() {
        let stage = StoreStage(seed: 1)
        stage.siteAnswer = .failed(reason: "down", retryAfter: nil)
        stage.run(for: 30_000)
        stage.post("m1")
        stage.run(for: 1_000)
        stage.siteAnswer = .accepted
        stage.choose(
            stage.replicas.map { .init(node: $0.node, instance: 1, state: .founding) },
            floor: .init(view: stage.view.number + 1))
        stage.run(for: 2_000)
        stage.post("m2")
        stage.run(for: 2_000)
        #expect(stage.delivered == ["m2"])
    }

    @Test func `empty disks do not found the store again`() {
        let stage = StoreStage(seed: 1)
        stage.run(for: 1_000)
        for node in stage.nodes {
            node.disk.contents = .init()
            stage.restart(node)
        }
        stage.run(for: 20_000)
        #expect(stage.nodes.allSatisfy { $0.disk.contents.state.position == nil })
    }
}
