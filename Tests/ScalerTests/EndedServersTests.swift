import Core
import Gossip
import Policy
import Testing

@testable import Scaler

/// Tests of servers that the cluster still waits for, but that the provisioner no longer lists.
@Suite struct EndedServersTests {
    private func ended(_ desk: inout Desk) -> [Set<NodeID>] {
        desk.takeEffects().compactMap { effect in
            if case .ended(let ids) = effect { ids } else { nil }
        }
    }

    @Test func `gossip is told of servers that two lists in a row do not have`() throws {
        var desk = Desk(try testPolicy())
        desk.picture.seesMajority = false
        desk.there = ["auto-2": desk.now]
        desk.picture.missing = Set(["auto-1", "auto-2", "b1"].map { NodeID(name: $0) })
        desk.turn()
        #expect(ended(&desk) == [])
        desk.turn()
        #expect(ended(&desk) == [[NodeID(name: "auto-1")]])
        #expect(desk.takeActions() == [], "without a majority nothing is launched")
    }

    @Test func `a scaler that waits for nobody lists nothing without a majority`() throws {
        var desk = Desk(try testPolicy())
        desk.picture.seesMajority = false
        desk.run(10)
        let lists = desk.takeEffects().count { if case .list = $0 { true } else { false } }
        #expect(lists == 0)
    }

    @Test func `after a power cut servers are launched anew within seconds`() throws {
        var desk = Desk(try testPolicy())
        desk.run(3)
        let former = desk.machine.state
        var next = Desk(try testPolicy())
        next.machine.restore(former)
        next.picture.missing = Set(["auto-1", "auto-2"].map { NodeID(name: $0) })
        next.run(4)
        #expect(next.takeActions() == ["launch:auto-3", "launch:auto-4"])
    }
}
