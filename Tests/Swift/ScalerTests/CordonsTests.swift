import Core
import Gossip
import Testing

@testable import Scaler

@Suite struct CordonsTests {
    private let first = NodeID(name: "auto-1")

    /// auto-1 has not joined in time, and no view cordons it yet.
    private func takenBack() throws -> ScalerFixture {
        var fixture = ScalerFixture(try testPolicy())
        fixture.cluster.cordons = CordonRequest(view: 1, servers: [])
        fixture.becomesReady = false
        fixture.turn()
        fixture.becomesReady = true
        fixture.serve("auto-2")
        fixture.run(30)
        #expect(fixture.phases.first == "auto-1 stopping")
        return fixture
    }

    private func requests(of fixture: inout ScalerFixture, in seconds: Int) -> [[NodeID]] {
        _ = fixture.takeEffects()
        fixture.run(seconds)
        return fixture.takeEffects().compactMap {
            if case .cordon(let request) = $0 { request.servers } else { nil }
        }
    }

    @Test func `a server is ended only when a view cordons it`() throws {
        var fixture = try takenBack()
        #expect(requests(of: &fixture, in: 2) == [[first], [first]])
        #expect(!fixture.takeActions().contains("terminate:auto-1"))
        fixture.cluster.cordons = CordonRequest(view: 2, servers: [first])
        fixture.turn()
        #expect(fixture.takeActions() == ["terminate:auto-1"])
    }

    @Test func `a cordon outlasts its server by the longest time of a call`() throws {
        var fixture = try takenBack()
        fixture.cluster.cordons = CordonRequest(view: 2, servers: [first])
        fixture.performsAccepted = false
        #expect(requests(of: &fixture, in: 100).isEmpty)
        fixture.provisioned["auto-1"] = nil
        #expect(requests(of: &fixture, in: 30).isEmpty)
        #expect(requests(of: &fixture, in: 10).last == [])
    }

    @Test func `a scaler that has lost its state launches no cordoned name`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.cluster.cordons = CordonRequest(view: 2, servers: [first])
        fixture.turn()
        #expect(fixture.takeActions() == ["launch:auto-2", "launch:auto-3"])
    }
}
