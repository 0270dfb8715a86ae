import Core
import Testing

@testable import Gossip

@Suite struct ViewRulesTests {
    private static let lineage = GossipLimits.lineageMin
    private let server = NodeID(name: "server")

    private func voters(_ ids: [UInt64], disk: UInt64 = 1) -> [VoterID] {
        ids.map { VoterID(node: NodeID(rawValue: $0), disk: disk) }
    }

    /// A view with one server in this state, or with none.
    private func view(
        _ number: UInt64, lineage: UInt64 = lineage, _ state: View.Server.State? = .serving,
        voters ids: [UInt64] = [1, 2, 3]
    ) -> View {
        View(
            number: number, lineage: lineage,
            servers: state.map { [View.Server(id: server, instance: 1, state: $0)] } ?? [],
            voters: Voters(voters(ids)))
    }

    @Test func `a view that breaks a rule is not decoded`() {
        func decodes(_ view: View) -> Bool {
            let bytes = ViewMessage(lineage: view.lineage, .chosen(view)).encode()
            return (try? ViewMessage(decoding: bytes.span.bytes)) != nil
        }
        let valid = view(1)
        #expect(decodes(valid))
        let invalid = [
            view(0), view(.max), view(1, lineage: 3), view(1, voters: []), view(1, voters: [1, 1]),
            view(1, voters: Array(1...7)),
            View(
                number: 1, lineage: Self.lineage, servers: valid.servers + valid.servers,
                voters: valid.voters),
            View(
                number: 1, lineage: Self.lineage, servers: [], voters: Voters(voters([1], disk: 0))),
        ]
        for view in invalid { #expect(!decodes(view), "\(view)") }
    }

    @Test func `a successor keeps the lineage and the serving servers`() {
        #expect(ViewRules.mayFollow(view(2, .draining, voters: [3, 4, 5]), after: view(1)))
        for next in [
            view(1), view(3), view(2, lineage: .max), view(2, .warming),
        ] {
            #expect(!ViewRules.mayFollow(next, after: view(1)), "\(next)")
        }
    }

    @Test(arguments: [MemberStatus.alive, .suspect, .failed])
    func `a voter agrees to remove only a server that is gone`(status: MemberStatus) {
        var evidence = Evidence(own: NodeID(rawValue: 1), timing: ViewTiming(), now: .origin)
        let member = Member(
            name: "server", address: Network.address(1), incarnation: Incarnation(instance: 1),
            status: status)
        evidence.update(member, receivedAt: .origin, now: .origin)
        let agrees = ViewRules.voterAgrees(
            to: view(2, nil), after: view(1), evidence: evidence,
            now: Instant.origin.advanced(by: .seconds(2)))
        #expect(agrees == (status == .failed))
    }

    @Test func `only a later view of the same cluster replaces a view`() {
        #expect(ViewRules.mayReplace(nil, by: view(5)))
        #expect(ViewRules.mayReplace(view(2), by: view(5)))
        #expect(!ViewRules.mayReplace(view(5), by: view(5)))
        #expect(!ViewRules.mayReplace(view(2), by: view(5, lineage: .max)))
    }
}
