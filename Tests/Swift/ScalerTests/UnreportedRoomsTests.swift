import Testing

@testable import Scaler

/// Tests of servers that may have rooms although no view or load report has shown them to the scaler.
@Suite struct UnreportedRoomsTests {
    /// The scaler has requested auto-1, which has not joined. Later launches succeed.
    private func launching() throws -> ScalerFixture {
        var fixture = ScalerFixture(try testPolicy())
        fixture.becomesReady = false
        fixture.turn()
        fixture.becomesReady = true
        fixture.serve("auto-2")
        return fixture
    }

    /// auto-1 is a member outside the view, and the scaler has just sent it the order to drain.
    private func takenBack() throws -> ScalerFixture {
        var fixture = try launching()
        fixture.serve("auto-1")
        fixture.change("auto-1") { ($0.state, $0.isInView) = (.joining, false) }
        fixture.performsAccepted = false
        fixture.run(20)
        #expect(fixture.takeActions().last == "drain:auto-1")
        fixture.performsAccepted = true
        return fixture
    }

    private func expectLongWait(_ fixture: inout ScalerFixture) {
        fixture.run(600)
        #expect(!fixture.takeActions().contains("terminate:auto-1"))
        fixture.run(120)
        #expect(fixture.takeActions().contains("terminate:auto-1"))
    }

    @Test func `a failed member may have served in a view that the scaler missed`() throws {
        var fixture = try launching()
        fixture.serve("auto-1")
        fixture.change("auto-1") { ($0.state, $0.isInView, $0.rooms) = (.failed, false, nil) }
        expectLongWait(&fixture)
    }

    @Test func `an unknown server may have served while the scaler was cut off`() throws {
        var fixture = try launching()
        fixture.cluster.seesMajority = false
        fixture.run(10)
        fixture.cluster.seesMajority = true
        expectLongWait(&fixture)
    }

    @Test func `a server that fails during its drain may have rooms since its last report`() throws
    {
        var fixture = try takenBack()
        fixture.change("auto-1") { $0.state = .failed }
        expectLongWait(&fixture)
    }

    @Test func `a view that was proposed before a drain may still give the server rooms`() throws {
        var fixture = try takenBack()
        fixture.change("auto-1") { $0.state = .draining }
        fixture.run(2)
        fixture.change("auto-1") { ($0.isInView, $0.rooms) = (true, 1) }
        fixture.run(10)
        #expect(!fixture.takeActions().contains("terminate:auto-1"))
        fixture.change("auto-1") { $0.state = .left }
        fixture.turn()
        #expect(fixture.takeActions().contains("terminate:auto-1"))
    }

    @Test func `an empty server that never receives its order to drain is ended`() throws {
        var fixture = try takenBack()
        fixture.run(5)
        #expect(fixture.takeActions().contains("terminate:auto-1"))
    }
}
