import Core
import Testing

@testable import Gateway

@Suite struct PresenceProbeTests {
    private var probe = PresenceProbe(interval: .seconds(2), now: .origin)

    private mutating func steps(at seconds: [Double], activity: Int = 0) -> [PresenceProbe.Step] {
        seconds.map {
            probe.tick(
                activity: Instant.origin.advanced(by: .seconds(activity)),
                now: Instant.origin.advanced(by: .seconds($0)))
        }
    }

    @Test mutating func `a silent client is pinged within 7 seconds and reported after 10`() {
        #expect(
            steps(at: [6.4, 6.5, 7, 8, 9.9, 10]) == [.wait, .ping, .wait, .wait, .wait, .report])
        #expect(steps(at: [12, 13, 17.4, 17.5], activity: 11) == [.retract, .wait, .wait, .ping])
    }

    @Test
    mutating func `after 4 seconds one frame takes the ping along, and the report is no sooner`() {
        let pings = [3, 4, 5].map {
            probe.pingsEarly(activity: .origin, now: .origin.advanced(by: .seconds($0)))
        }
        #expect(pings == [false, true, false])
        #expect(steps(at: [6, 8, 9, 10]) == [.wait, .wait, .wait, .report])
    }

    @Test mutating func `a stalled gateway pings, and waits for the answer, before it reports`() {
        #expect(steps(at: [30, 31, 60, 61, 62]) == [.ping, .wait, .wait, .wait, .report])
    }
}
