import Policy
import Testing

@testable import Scaler

/// Tests of servers that the scaler did not launch.
@Suite struct ExternalServerTests {
    @Test func `servers that were started by hand carry players and count`() throws {
        var fixture = ScalerFixture(try testPolicy())
        for name in ["s1", "s2"] { fixture.serve(name) }
        fixture.run(60)
        #expect(fixture.takeActions() == [], "two are there, as many as there are to be at least")
        fixture.players = 120
        fixture.run(3)
        #expect(fixture.takeActions() == ["launch:auto-1"])
        fixture.change("s1") { ($0.state, $0.isInView) = (.draining, false) }
        fixture.turn()
        #expect(fixture.takeActions() == ["launch:auto-2"], "one that goes is replaced at once")
        fixture.serve("s1")
        fixture.run(60)
        #expect(fixture.takeActions() == ["drain:auto-2", "terminate:auto-2"])
        for name in ["s3", "s4", "s5"] { fixture.serve(name) }
        fixture.players = 1_000
        fixture.run(60)
        #expect(fixture.phases == ["auto-1 ready"], "with five others that is the maximum")
    }

    @Test func `a server with twice the seats counts for two`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.serve("s1")
        fixture.change("s1") { ($0.isCombined, $0.share) = (true, 1_000_000) }
        fixture.players = 170
        fixture.run(30)
        // 190 places are 3.8 servers.
        #expect(fixture.phases == ["auto-1 ready", "auto-2 ready"])
        fixture.change("s1") { $0.share = 50_000 }
        fixture.run(3)
        #expect(fixture.phases.count == 4)
    }
}
