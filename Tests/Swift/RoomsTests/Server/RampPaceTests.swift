import Core
import Link
import Testing

@testable import Rooms

@Suite struct RampPaceTests {
    private var pace = RampPace()

    private mutating func steps(
        cpu: Int, rooms: Int = 1_000, players: Int = 0, at seconds: Int = 0
    ) -> UInt8 {
        pace.update(
            cpuPermille: cpu,
            load: NodeReport.Load(players: players, capacity: 5_000, rooms: rooms),
            settings: RoomSettings(), now: .origin + .seconds(seconds))
        return pace.steps
    }

    @Test mutating func `the steps follow the spare CPU`() {
        let steps = [0, 100, 150, 300, 500, 750, 1_000].map { self.steps(cpu: $0) }
        #expect(steps == [1, 1, 2, 8, 16, 32, 32])
    }

    @Test mutating func `few rooms move in few steps`() {
        let steps = [0, 15, 16, 100].map { self.steps(cpu: 900, rooms: $0) }
        #expect(steps == [1, 1, 2, 8])
    }

    @Test mutating func `the steps fall after five quiet seconds`() {
        let steps = [(750, 0), (0, 4), (0, 5)].map { self.steps(cpu: $0, at: $1) }
        #expect(steps == [32, 32, 1])
    }

    @Test mutating func `a server that refuses players takes steps too`() {
        #expect(steps(cpu: 900, players: 5_000) == 32)
    }

    @Test mutating func `a server that hurries takes no steps again`() {
        pace.hurry()
        #expect(steps(cpu: 900) == 0)
    }
}
