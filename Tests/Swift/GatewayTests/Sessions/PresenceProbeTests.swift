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

    @Test mutating func `a silent client is pinged after 5 seconds and reported after 10`() {
        #expect(steps(at: [4, 5, 6, 8, 9, 10]) == [.wait, .ping, .wait, .wait, .wait, .report])
        #expect(steps(at: [12, 15, 16], activity: 11) == [.wait, .wait, .ping])
    }

    @Test
    mutating func `after 3 seconds one frame takes the ping along, and the report is no sooner`() {
        let pings = [2, 3, 4].map {
            probe.pingsEarly(activity: .origin, now: .origin.advanced(by: .seconds($0)))
        }
        #expect(pings == [false, true, false])
        #expect(steps(at: [5, 8, 9, 10]) == [.wait, .wait, .wait, .report])
    }

    @Test mutating func `a stalled gateway pings, and waits for the answer, before it reports`() {
        #expect(steps(at: [30, 32, 60, 61, 62]) == [.ping, .wait, .wait, .wait, .report])
    }
}
