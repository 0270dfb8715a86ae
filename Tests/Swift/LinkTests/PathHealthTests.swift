import Core
import Gossip
import Testing

@testable import Link

@Suite struct PathHealthTests {
    private var health = PathHealth(timing: LinkTiming(), now: .origin)

    private func at(_ milliseconds: Int) -> Instant {
        Instant.origin.advanced(by: .milliseconds(milliseconds))
    }

    private mutating func fault(at milliseconds: Int) -> BrokenLink.Cause? {
        health.update(
            now: at(milliseconds), isEarly: false, heals: health.deadline <= at(milliseconds))
        return health.fault
    }

    private mutating func cut(at time: Int) {
        health.ended(.silent, now: at(time))
        health.ended(.unreachable("no answer"), now: at(time + 1_000))
    }

    @Test mutating func `a path is broken 2.5 s after its link fell silent`() {
        health.linkUp(now: at(0))
        cut(at: 10_600)
        #expect(fault(at: 12_499) == nil)
        #expect(fault(at: 12_500) == .noAnswer)
    }

    @Test mutating func `time without a failed attempt breaks no path`() {
        health.linkUp(now: at(0))
        health.ended(.silent, now: at(10_000))
        #expect(fault(at: 60_000) == nil)
    }

    @Test mutating func `links that break often make a broken path, and rare losses do not`() {
        for time in stride(from: 0, to: 20_000, by: 2_000) {
            health.linkUp(now: at(time))
            health.ended(.silent, now: at(time + 2_000))
            #expect(fault(at: time + 2_000) == nil)
        }
        for time in stride(from: 20_000, to: 25_000, by: 700) {
            health.linkUp(now: at(time))
            health.ended(.silent, now: at(time + 700))
        }
        #expect(fault(at: 25_600) == .unstable)
    }

    @Test mutating func `a path that breaks again takes longer to heal`() {
        health.linkUp(now: at(0))
        for (start, healing) in [(60_000, 2_000), (120_000, 4_000), (180_000, 8_000)] {
            cut(at: start)
            #expect(fault(at: start + 5_000) != nil)
            health.linkUp(now: at(start + 5_000))
            #expect(fault(at: start + 5_000 + healing - 1) != nil)
            #expect(fault(at: start + 5_000 + healing) == nil)
        }
    }
}
