import Core
import Testing

@testable import Gossip
@testable import NodeAdmin
@testable import hokmd

@Suite struct DrainRequestsTests {
    private let now = ContinuousClock.now

    private func server(
        _ name: String, _ status: MemberStatus = .alive, state: Metadata.State = .ready
    ) -> Member {
        var metadata = Metadata()
        metadata.modes = .server
        metadata.state = state
        return Member(
            name: name, address: Address(ipv4: 0x7F00_0001, port: 7946),
            incarnation: Incarnation(instance: 1), status: status, metadata: metadata)
    }

    /// The view has all of them as serving.
    private func snapshot(_ servers: [Member], seesMajority: Bool = true) -> ClusterSnapshot {
        let members = servers.map { ClusterMember($0) }
        var snapshot = ClusterSnapshot(cluster: "c", own: members[0], members: members)
        snapshot.seesMajority = seesMajority
        snapshot.view = View(
            number: 1, lineage: GossipLimits.lineageMin,
            servers: servers.map { .init(id: $0.id, instance: 1) }, voters: Voters([]))
        return snapshot
    }

    @Test func `quick drain requests leave the last server serving`() {
        let snapshot = snapshot([server("s1"), server("s2"), server("s3")])
        var requests = DrainRequests()
        let answers = snapshot.members.map { requests.request($0, in: snapshot, now: now) }
        #expect(answers == [.accepted, .accepted, .noOtherServer])
        // The first ones may be told again.
        #expect(requests.request(snapshot.members[0], in: snapshot, now: now) == .accepted)
        // Nobody heard of it, or they would say that they drain.
        let later = now + .seconds(11)
        #expect(requests.request(snapshot.members[2], in: snapshot, now: later) == .accepted)
    }

    @Test(arguments: [
        (MemberStatus.failed, Metadata.State.ready), (.left, .ready), (.alive, .draining),
    ])
    func `a failed or draining server does not count as remaining, whatever the view`(
        status: MemberStatus, state: Metadata.State
    ) {
        let snapshot = snapshot([server("s1"), server("s2", status, state: state)])
        var requests = DrainRequests()
        #expect(requests.request(snapshot.members[0], in: snapshot, now: now) == .noOtherServer)
    }

    @Test func `without a majority nothing drains`() {
        let snapshot = snapshot([server("s1"), server("s2")], seesMajority: false)
        var requests = DrainRequests()
        #expect(requests.request(snapshot.members[0], in: snapshot, now: now) == .noMajority)
    }
}
