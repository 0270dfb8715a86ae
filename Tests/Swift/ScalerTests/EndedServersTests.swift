import Core
import Gossip
import Policy
import Testing

@testable import Scaler

/// Tests of servers that the cluster still waits for, but that the provisioner no longer lists.
@Suite struct EndedServersTests {
    private func ended(_ fixture: inout ScalerFixture) -> [Set<NodeID>] {
        fixture.takeEffects().compactMap { effect in
            if case .ended(let ids) = effect { ids } else { nil }
        }
    }

    @Test func `gossip is told of servers that two lists in a row do not have`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.cluster.seesMajority = false
        fixture.provisioned = ["auto-2": fixture.now]
        fixture.cluster.missing = Set(["auto-1", "auto-2", "b1"].map { NodeID(name: $0) })
        fixture.turn()
        #expect(ended(&fixture) == [])
        fixture.turn()
        #expect(ended(&fixture) == [[NodeID(name: "auto-1")]])
        #expect(fixture.takeActions() == [], "without a majority nothing is launched")
    }

    @Test func `a scaler without a majority lists nothing if no node is missing`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.cluster.seesMajority = false
        fixture.run(10)
        let lists = fixture.takeEffects().count { if case .list = $0 { true } else { false } }
        #expect(lists == 0)
    }

    @Test func `lists that take several seconds count without a majority too`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.cluster.seesMajority = false
        fixture.cluster.missing = [NodeID(name: "auto-1")]
        fixture.answersLists = false
        for request: UInt64 in 1...2 {
            fixture.run(4)
            fixture.machine.handleList([], request: request)
        }
        fixture.turn()
        #expect(ended(&fixture) == [[NodeID(name: "auto-1")]])
    }

    @Test func `after a power cut servers are launched anew within seconds`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.run(3)
        let former = fixture.machine.state
        var next = ScalerFixture(try testPolicy())
        next.machine.restore(former)
        next.cluster.missing = Set(["auto-1", "auto-2"].map { NodeID(name: $0) })
        next.run(4)
        #expect(next.takeActions() == ["launch:auto-3", "launch:auto-4"])
    }
}
