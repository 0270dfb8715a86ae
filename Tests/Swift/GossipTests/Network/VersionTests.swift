import Core
import FaultInjection
import TestSupport
import Testing

@testable import Gossip
@testable import Keys

/// Tests of nodes with incompatible versions. `Tests/System/Upgrade/incompatible` has those with processes.
@Suite struct VersionTests {
    @Test func `a notice has a fixed format`() {
        let notice = VersionNotice(node: "a", release: "1.0", versions: 2...3)
        #expect(notice.encode() == [2, 0, 3, 0, 1, 0x61, 3, 0x31, 0x2E, 0x30])
    }

    @Test func `a notice is read only if it is complete, authentic and of this cluster`() throws {
        let seed = TestSeed.given ?? 1
        var random = Randomness(seed: seed)
        func open(_ packet: [UInt8], cluster: String = "c") -> VersionNotice? {
            VersionNotice.open(
                packet, cluster: cluster, keyring: Keyring(primary: TestCluster.key))?.notice
        }
        for _ in 0..<200 {
            let oldest = UInt16.random(in: 0...(.max), using: &random)
            let notice = VersionNotice(
                node: "n\(random.next())", release: "\(random.next())",
                versions: oldest...UInt16.random(in: oldest...(.max), using: &random))
            let bytes = notice.encode()
            let part = Array(bytes[..<Int.random(in: bytes.indices, using: &random)])
            #expect(try VersionNotice(decoding: bytes + [0] + part) == notice, "SEED=\(seed)")
            #expect((try? VersionNotice(decoding: part)) == nil, "SEED=\(seed)")
            var packet = notice.sealed(cluster: "c", key: TestCluster.key, using: &random)
            #expect(open(packet) == notice && open(packet, cluster: "d") == nil, "SEED=\(seed)")
            packet[Int.random(in: packet.indices, using: &random)] ^= 1
            #expect(open(packet) == nil, "SEED=\(seed)")
        }
    }

    @Test func `a balancer is not ready while all servers are incompatible`() async throws {
        try await TestCluster.run { cluster in
            let servers = try await cluster.start(count: 2)
            let balancer = try await cluster.start("b", join: [servers[0].seed]) {
                ($0.metadata.modes, $0.metadata.version) = (.balancer, "9.0")
            }
            try await balancer.wait(for: "both servers") {
                $0.present.count == 3 && $0.view?.servers.count == 2
            }
            balancer.linkRefused(by: "n0", ours: 7...8, theirs: 1...2)
            let partly = try await balancer.wait(for: "a conflict") { !$0.versionConflicts.isEmpty }
            #expect(partly.blockingConflict == nil)
            var newServer = partly
            newServer.own = ClusterMember(
                Member(
                    name: "s", address: partly.own.address, incarnation: Incarnation(instance: 1),
                    status: .alive, metadata: Metadata(modes: .server)))
            #expect(newServer.blockingConflict?.node == "n0")

            balancer.linkRefused(by: "n1", ours: 7...8, theirs: 1...2)
            try await balancer.wait(for: "the reason") {
                $0.notReadyReason
                    == "incompatible versions: n0 runs hokmd t with link protocol 1-2, "
                    + "and this node runs hokmd 9.0 with link protocol 7-8"
            }
            servers[0].update { $0.version = "9.0" }
            try await balancer.wait(for: "the end of one conflict") {
                $0.notReadyReason == nil && $0.versionConflicts.map(\.node) == ["n1"]
            }
        }
    }

    @Test(.tier(.check))
    func `a conflict ends when it is not seen again`() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start("n0") { $0.timeScale = TimeScale(0.1) }
            try await node.poll(for: "a conflict") {
                let isRecorded = !$0.snapshot.versionConflicts.isEmpty
                $0.linkRefused(by: "n0", ours: 7...8, theirs: 1...2)
                return isRecorded
            }
            try await node.wait(for: "its end") { $0.versionConflicts.isEmpty }
        }
    }
}
