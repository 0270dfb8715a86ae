import Core
import Link
import Testing

@testable import Gossip
@testable import NodeAdmin
@testable import hokmd

@Suite struct ClusterObserverTests {
    private var observer = ClusterObserver()
    private var snapshot: ClusterSnapshot

    init() {
        let members = [Self.member("own"), Self.member("s1")]
        snapshot = ClusterSnapshot(cluster: "c", own: members[0], members: members)
        snapshot.view = View(
            number: 4, lineage: GossipLimits.lineageMin, servers: [],
            voters: Voters([VoterID(node: members[0].id, disk: 1)]))
        majority(true)
    }

    private static func member(
        _ name: String, _ status: MemberStatus = .alive, instance: UInt64 = 1
    ) -> ClusterMember {
        var metadata = Metadata()
        metadata.version = "2"
        return ClusterMember(
            Member(
                name: name, address: Address(ipv4: 0x7F00_0001, port: 1),
                incarnation: Incarnation(instance: instance), status: status, metadata: metadata))
    }

    private mutating func see(_ member: ClusterMember) {
        observer.observe([.member(member, was: nil)], in: snapshot, at: 0)
    }

    private mutating func majority(_ isThere: Bool) {
        snapshot.seesMajority = isThere
        observer.observe([.majority(isThere)], in: snapshot, at: 0)
    }

    private var keys: [String] {
        let scaler = ServerInstance(id: snapshot.own.id, instance: 1)
        return observer.outbox.batch(for: scaler)?.events.map(\.key) ?? []
    }

    @Test mutating func `a failure is an event, old news is none`() {
        see(Self.member("gone", .failed))
        for status in [MemberStatus.suspect, .failed, .failed] { see(Self.member("s1", status)) }
        see(Self.member("s1", instance: 2))
        see(Self.member("s1", .left, instance: 2))
        #expect(keys == ["started:own:1", "failed:s1:1"])
    }

    @Test mutating func `a refuted failure is withdrawn`() {
        see(Self.member("s1", .failed))
        see(Self.member("s1"))
        #expect(keys == ["started:own:1"])
    }

    @Test mutating func `a node that is cut off reports a failure only after the member's restart`()
    {
        majority(false)
        see(Self.member("s1", .failed))
        #expect(keys.last == "majority-lost:4:1")
        see(Self.member("s1", instance: 2))
        majority(true)
        majority(false)
        #expect(keys.suffix(3) == ["failed:s1:1", "majority-regained:4:1", "majority-lost:4:2"])
    }
}
