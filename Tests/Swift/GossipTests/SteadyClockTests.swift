import Testing

@testable import Gossip

@Suite struct SteadyClockTests {
    @Test func `a jump ahead counts only after an hour, and any other step at once`() {
        let year: Int64 = 365 * 86_400
        let readings: [(wall: Int64, uptime: Int64, steady: Int64)] = [
            (1_000, 0, 1_000), (1_040, 10, 1_040), (year, 20, 1_050), (1_058, 28, 1_058),
            (500, 30, 500), (year, 3_000, 3_470), (year + 3_599, 6_599, 7_069),
            (year + 3_600, 6_600, year + 3_600),
        ]
        var clock = SteadyClock()
        #expect(
            readings.map { clock.read(wall: $0.wall, uptime: $0.uptime) } == readings.map(\.steady))
    }
}
