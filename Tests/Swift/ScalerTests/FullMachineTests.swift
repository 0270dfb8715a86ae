import Policy
import Testing

@testable import Scaler

/// Servers on one machine share its cores and its memory.
@Suite struct FullMachineTests {
    private func fixture(seats: Int, mode: String = "act") throws -> ScalerFixture {
        var settings = ScalerSettings()
        settings.machine = .init(name: "m1", seats: seats)
        var fixture = ScalerFixture(try testPolicy(mode: mode), settings: settings)
        fixture.serve("own")
        fixture.change("own") { ($0.machine, $0.isCombined) = ("m1", true) }
        return fixture
    }

    @Test(arguments: [(40, 1), (100, 1), (200, 3)])
    func `a machine gets the servers that it can use, and always a second one`(
        seats: Int, launches: Int
    ) throws {
        var fixture = try fixture(seats: seats)
        fixture.players = 280
        fixture.run(30)
        #expect(fixture.takeActions().count == launches)
        let text = try #require(fixture.machine.report.raisedAlarms.first?.text)
        #expect(text.hasPrefix("6 servers are needed, but this machine is full. Add machines: "))
    }

    @Test(arguments: ["act", "dry-run"])
    func `a full machine raises an alarm only if the players need more`(mode: String) throws {
        var fixture = try fixture(seats: 50, mode: mode)
        fixture.run(10)
        #expect(fixture.machine.report.alarms == [])
        fixture.players = 90
        fixture.run(10)
        #expect(fixture.machine.report.alarms == [.scalerAtMaximum])
    }

    @Test func `the machine's own server counts while it starts`() throws {
        var fixture = try fixture(seats: 50)
        fixture.change("own") { $0.state = .joining }
        fixture.run(5)
        #expect(fixture.takeActions() == ["launch:auto-1"])
    }

    @Test func `two servers on another machine count as one`() throws {
        var fixture = ScalerFixture(try testPolicy())
        for name in ["a", "b"] {
            fixture.serve(name)
            fixture.change(name) { $0.machineShare = 0.5 }
        }
        fixture.players = 80
        fixture.run(10)
        #expect(fixture.takeActions() == ["launch:auto-1"])
    }
}
