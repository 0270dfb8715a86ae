import Core
import Testing

@testable import Gateway

@Suite struct PresenceProbeTests {
    private var probe = PresenceProbe(interval: .seconds(2), now: .origin)

    private mutating func steps(at seconds: [Int], activity: Int = 0) -> [PresenceProbe.Step] {
        seconds.map {
            probe.tick(
                activity: Instant.origin.advanced(by: .seconds(activity)),
                now: Instant.origin.advanced(by: .seconds($0)))
        }
    }

    @Test mutating func `a silent client is pinged after 4 seconds and reported after 10`() {
        #expect(steps(at: [2, 4, 6, 8, 9, 10]) == [.wait, .ping, .wait, .wait, .wait, .report])
        #expect(steps(at: [12, 13, 15], activity: 11) == [.wait, .wait, .ping])
    }

    @Test mutating func `a stalled gateway pings before it reports`() {
        #expect(steps(at: [30, 32]) == [.wait, .ping])
    }
}
