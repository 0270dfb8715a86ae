import Core
import Testing

@testable import Gossip

@Suite struct ClusterSnapshotTests {
    private func member(
        _ name: String, _ modes: Metadata.Modes, _ status: MemberStatus = .alive,
        playerPort: UInt16 = 0
    ) -> Member {
        var metadata = Metadata()
        metadata.modes = modes
        metadata.state = .ready
        metadata.playerPort = playerPort
        return Member(
            name: name, address: Address(ipv4: 0x7F00_0001, port: 7946),
            incarnation: Incarnation(instance: 1), status: status, metadata: metadata)
    }

    /// The snapshot of the first of these members, in a view with these servers.
    private func snapshot(_ members: [Member], serving servers: [Member]) -> ClusterSnapshot {
        let all = members.map { ClusterMember($0) }
        var snapshot = ClusterSnapshot(cluster: "c", own: all[0], members: all)
        snapshot.seesMajority = true
        snapshot.view = View(
            number: 1, lineage: GossipLimits.lineageMin,
            servers: servers.map { .init(id: $0.id, instance: 1) }, voters: Voters([]))
        return snapshot
    }

    @Test func `a node that accepts players is ready only while a server is present`() {
        let (first, second) = (member("s1", .server), member("s2", .server))
        let dead = [member("s1", .server, .failed), member("s2", .server, .failed)]
        let own = member("b", .balancer)
        #expect(snapshot([own, first, second], serving: [first, second]).notReadyReason == nil)
        #expect(snapshot([own, dead[0], second], serving: [first, second]).notReadyReason == nil)
        #expect(snapshot([own, first, second], serving: []).notReadyReason != nil)
        // Without a quorum, failed servers stay in the view.
        #expect(snapshot([own] + dead, serving: dead).notReadyReason != nil)
        #expect(snapshot([own] + dead, serving: dead).detachedReason == nil)
    }

    @Test
    func `without a majority a node is not ready, and has servers only while two are present`() {
        let (own, first) = (member("b", .balancer), member("s1", .server))
        let (second, dead) = (member("s2", .server), member("s2", .server, .failed))
        let third = member("s3", .server, .failed)
        var pair = snapshot([own, first, second, third], serving: [first, second, third])
        var half = snapshot([own, first, dead, third], serving: [first, dead, third])
        var single = snapshot([own, first], serving: [first])
        #expect(half.notReadyReason == nil)
        pair.seesMajority = false
        half.seesMajority = false
        single.seesMajority = false
        #expect(
            [half, pair, single].allSatisfy { $0.notReadyReason?.hasPrefix("no quorum") == true })
        #expect(!half.hasServers && pair.hasServers)
        // In a cluster with a single server, rooms have no successor.
        #expect(single.hasServers)
    }

    @Test func `a server is ready once this instance of it is given rooms`() {
        let (own, other) = (member("s1", .server, playerPort: 8080), member("s2", .server))
        #expect(snapshot([own, other], serving: [other]).notReadyReason != nil)
        #expect(snapshot([own, other], serving: [own, other]).notReadyReason == nil)
        var restarted = own
        restarted.incarnation = Incarnation(instance: 2)
        #expect(snapshot([restarted, other], serving: [own, other]).notReadyReason != nil)
    }

    @Test func `a draining server waits only for a server that will take rooms`() {
        let (own, other) = (member("s1", .server), member("s2", .server))
        #expect(snapshot([own, other], serving: [own]).hasOtherServer)
        #expect(!snapshot([own, member("b", .balancer)], serving: [own]).hasOtherServer)
        #expect(
            !snapshot([own, member("s2", .server, .failed)], serving: [own, other]).hasOtherServer)
        var leaving = other
        leaving.metadata.state = .draining
        #expect(!snapshot([own, leaving], serving: [own, other]).hasOtherServer)
    }

    @Test func `a scaler is ready without servers, since it makes them`() {
        #expect(snapshot([member("c", .scaler)], serving: []).notReadyReason == nil)
    }

    /// Regression: three nodes that only had each other's addresses met, and then waited forever
    /// without reporting why.
    @Test func `a node without a cluster reports what it waits for`() {
        var snapshot = snapshot([member("a", .all), member("b", .all)], serving: [])
        #expect(snapshot.noClusterReason(founders: 3) == nil)
        snapshot.view = nil
        #expect(snapshot.noClusterReason(founders: 0)?.hasPrefix("no seed answers") == true)
        snapshot.hasJoined = true
        #expect(snapshot.noClusterReason(founders: 0)?.contains("bootstrap-expect") == true)
        #expect(
            snapshot.noClusterReason(founders: 3)?.hasPrefix("2 of the 3 founding nodes") == true)
    }
}
