import Core
import Testing

@testable import Admin
@testable import Gossip
@testable import NodeAdmin
@testable import StoreRuntime
@testable import hokmd

@Suite struct StoreReportsTests {
    /// Three voters on machines of their own, as `a` sees them. Each letter is a node.
    private func cluster(
        replicas: String, disks: String = "abc", failed: String = "", phase: StorePhase? = .inUse
    ) -> ClusterSnapshot {
        let members = "abc".map { name in
            var metadata = Metadata(modes: .all, state: .ready, disk: 1)
            metadata.machine = "\(name)"
            if !disks.contains(name) { metadata.capabilities = [] }
            return ClusterMember(
                Member(
                    name: "\(name)", address: Address(ipv4: 1, port: 1),
                    incarnation: Incarnation(instance: 1),
                    status: failed.contains(name) ? .failed : .alive, metadata: metadata))
        }
        var snapshot = ClusterSnapshot(cluster: "c", own: members[0], members: members)
        snapshot.seesMajority = true
        var store = StoreView(
            replicas: replicas.map {
                .init(node: NodeID(name: "\($0)"), instance: 1, state: .current)
            },
            minimum: min(2, replicas.count))
        store.phase = phase ?? .inUse
        snapshot.view = View(
            number: 1, lineage: GossipLimits.lineageMin,
            servers: members.map { .init(id: $0.id, instance: 1, zone: $0.name) },
            voters: Voters(members.map { VoterID(node: $0.id, disk: 1) }),
            store: phase.map { _ in store })
        return snapshot
    }

    @Test func `an import names what it waits for`() {
        #expect(ImportReport(cluster(replicas: "ab"), obstacle: nil) == nil)
        let importing = cluster(replicas: "ab", phase: .importing)
        let report = ImportReport(importing, obstacle: "the results of b: 5 of 9")
        #expect(
            report?.text
                == "migrating from the files of release 0.3.0; the migration waits for the results of b: 5 of 9"
        )
        #expect(report?.cause?.alarm.name == "migration_slow")
        #expect(ImportReport(cluster(replicas: "ab"), obstacle: "a file")?.state == .entering)
        let held = ImportReport(cluster(replicas: "", disks: "ab", phase: nil), obstacle: nil)
        #expect(held?.heldBy == ["c"] && held?.waitsFor == "the stop of these nodes")
        #expect(
            ImportReport(cluster(replicas: "", phase: nil), obstacle: nil)?.waitsFor
                == "the next view")
    }

    @Test func `what a cluster survives follows from the listed replicas and their minimum`() {
        func losses(_ snapshot: ClusterSnapshot) -> [String]? {
            Survival(snapshot)?.except.filter { $0.kind == "node" }.flatMap {
                [$0.name] + $0.loses
            }
        }
        #expect(losses(cluster(replicas: "ab")) == [])
        #expect(losses(cluster(replicas: "b")) == ["b", "disks"])
        #expect(losses(cluster(replicas: "ab", disks: "ab")) == ["a", "replicas", "b", "replicas"])
    }
}
