import Core
import Testing

@testable import Gossip

@Suite final class WeightRampTests {
    private var evidence = Evidence(own: NodeID(name: "s1"), timing: ViewTiming(), now: .origin)
    private var now = Instant.origin
    private var view = View(
        number: 1, lineage: 1 << 40, servers: [],
        voters: Voters([VoterID(node: NodeID(name: "s1"), disk: 1)]))

    init() {
        for name in ["s1", "s2"] { announce(name, steps: 1) }
        _ = weights(of: "s1")
        announce("s1", steps: 4)
    }

    private func announce(
        _ name: String, _ state: Metadata.State = .ready, steps: UInt8 = 1, weight: UInt32 = 100,
        status: MemberStatus = .alive
    ) {
        var metadata = Metadata(
            modes: .server, state: state, capacity: weight,
            disk: name == "s1" ? 1 : 0)
        metadata.rampSteps = steps
        let member = Member(
            name: name, address: Network.address(1), incarnation: Incarnation(instance: 1),
            status: status, metadata: metadata)
        evidence.update(member, receivedAt: now, now: now)
    }

    private func weight(of name: String) -> UInt32 {
        view.server(NodeID(name: name)).map { $0.state == .serving ? $0.weight : 0 } ?? 0
    }

    private func installNextView() -> Bool {
        guard let next = ViewPlan(evidence: evidence, now: now).next(after: view) else {
            return false
        }
        #expect(ViewRules.voterAgrees(to: next, after: view, evidence: evidence, now: now))
        view = next
        evidence.nextRampStep = now + ViewTiming().rampPause
        return true
    }

    /// Installs views until they come to rest, and returns each new weight of the server; 0 if it owns no room.
    private func weights(of name: String) -> [UInt32] {
        var weights = [weight(of: name)]
        for _ in 0..<100 {
            now += .seconds(2)
            guard installNextView() else { break }
            if weight(of: name) != weights.last { weights.append(weight(of: name)) }
        }
        return Array(weights.dropFirst())
    }

    @Test func `a server joins and drains in the steps that the busiest one needs`() {
        announce("s3")
        #expect(weights(of: "s3") == [13, 29, 49, 74, 100])
        announce("s3", .draining)
        #expect(weights(of: "s3") == [62, 33, 12, 0])
        #expect(view.server(NodeID(name: "s3"))?.state == .draining)
    }

    @Test func `a server goes on standby and back in steps`() {
        announce("s2", .warming, weight: 1)
        #expect(weights(of: "s2") == [62, 33, 12, 0])
        #expect(view.server(NodeID(name: "s2"))?.weight == 1)
        announce("s2")
        #expect(weights(of: "s2") == [13, 29, 49, 74, 100])
    }

    @Test func `a new server keeps its steps when the only other one begins to drain`() {
        announce("s2", status: .left)
        announce("s3")
        now += .seconds(2)
        #expect(installNextView() && weight(of: "s3") == 13)
        announce("s1", .draining, steps: 4)
        #expect(weights(of: "s3") == [29, 49, 74, 100])
        #expect(weight(of: "s1") == 0)
    }

    @Test func `idle servers change at once`() {
        announce("s1")
        announce("s3")
        #expect(weights(of: "s3") == [100])
        announce("s3", .draining)
        #expect(weights(of: "s3") == [0])
    }

    @Test func `a step waits for the pause after a view`() {
        announce("s3")
        now += .seconds(2)
        #expect(installNextView() && weight(of: "s3") == 13)
        #expect(!installNextView())
        #expect(ViewPlan(evidence: evidence, now: now).deadline(for: view) == evidence.nextRampStep)
        now = evidence.nextRampStep
        #expect(installNextView() && weight(of: "s3") == 29)
    }

    @Test(arguments: [MemberStatus.alive, .failed])
    func `a server that hurries or fails leaves the rest of its steps out`(status: MemberStatus) {
        announce("s2", .draining)
        now += .seconds(2)
        #expect(installNextView() && weight(of: "s2") == 62)
        announce("s2", .draining, steps: status == .alive ? 0 : 1, status: status)
        #expect(weights(of: "s2") == [0])
    }

    @Test func `no room moves back when all servers stop during a drain`() {
        announce("s2", .draining)
        now += .seconds(2)
        #expect(installNextView() && weight(of: "s2") == 62)
        announce("s1", .draining, steps: 4)
        #expect(weights(of: "s2").isEmpty)
        #expect(weight(of: "s1") == 100)
    }
}
