import Core
import Testing

@testable import Gossip

/// Tests of how views follow the standby, weight and region that members announce.
@Suite final class ViewPlanTests {
    private var evidence = Evidence(own: NodeID(name: "s1"), timing: ViewTiming(), now: .origin)
    private var now = Instant.origin
    private var view = View(
        number: 1, lineage: 1 << 40, servers: [],
        voters: Voters([VoterID(node: NodeID(name: "s1"), disk: 1)]))

    /// Stores a member's record and installs the views that follow from it.
    private func announce(
        _ name: String, _ state: Metadata.State = .ready, weight: UInt32 = 100, zone: String = "",
        capabilities: Capabilities = .ours, status: MemberStatus = .alive, isSpot: Bool = false
    ) {
        var metadata = Metadata(
            modes: name.hasPrefix("b") ? .balancer : .server, state: state, capacity: weight,
            zone: zone, disk: 1)
        metadata.capabilities = capabilities
        metadata.isSpot = isSpot
        let member = Member(
            name: name, address: Network.address(1), incarnation: Incarnation(instance: 1),
            status: status, metadata: metadata)
        evidence.update(member, receivedAt: now, now: now)
        now = now.advanced(by: .seconds(60))
        for _ in 0..<20 {
            guard let next = ViewPlan(evidence: evidence, now: now).next(after: view) else {
                return
            }
            #expect(ViewRules.voterAgrees(to: next, after: view, evidence: evidence, now: now))
            view = next
        }
        Issue.record("the views do not settle")
    }

    private func serves(_ name: String) -> Bool {
        view.server(NodeID(name: name))?.state == .serving
    }

    @Test func `servers go on standby and back, with the weight that they announce`() {
        announce("s1")
        announce("s2", .warming)
        #expect(view.servers.count == 2 && !serves("s2"))
        announce("s2", weight: 7)
        announce("s1", .warming)
        #expect(!serves("s1") && serves("s2"))
        #expect(view.server(NodeID(name: "s2"))?.weight == 7)
        announce("s1")
        #expect(serves("s1"))
    }

    @Test func `a server on standby serves only while no other does`() {
        for name in ["s1", "s2"] { announce(name) }
        announce("s1", .warming)
        announce("s2", .draining)
        #expect(serves("s1") && !serves("s2"))
        announce("s3")
        #expect(!serves("s1") && serves("s3"))
    }

    @Test(arguments: [Capabilities(rawValue: 0x1F), []])
    func `a node of a release that is too old gets neither rooms nor a vote`(
        capabilities: Capabilities
    ) {
        for name in ["s1", "s2", "s3"] { announce(name) }
        let before = view
        for name in ["s4", "b1"] { announce(name, capabilities: capabilities) }
        #expect(view == before)
        for name in ["s4", "b1"] { announce(name) }
        #expect(serves("s4") && view.voters.members.count == 5)
    }

    @Test func `a view marks its spot servers`() {
        announce("s1")
        announce("s2", isSpot: true)
        #expect(view.servers.filter(\.isSpot).map(\.id) == [NodeID(name: "s2")])
    }

    @Test func `a view is regional while one of its servers has a region`() {
        announce("s1")
        #expect(!view.isRegional)
        announce("s2", zone: "eu/")
        #expect(view.isRegional)
        announce("s2", zone: "eu/", status: .left)
        #expect(!view.isRegional)
    }

    @Test(arguments: [["ap/", "eu/", "us/"], ["eu/a", "eu/b", "eu/c"]])
    func `no region or zone of three has a majority of the voters`(zones: [String]) {
        for name in ["s1", "b1", "b2", "b3", "b4", "b5"] { announce(name, zone: zones[0]) }
        for name in ["s2", "s3"] { announce(name, zone: zones[1]) }
        announce("s4", zone: zones[2])
        let found = view.voters.members.compactMap { evidence.member($0.node)?.metadata.zone }
        #expect(found.sorted() == [0, 0, 1, 1, 2].map { zones[$0] })
    }
}
