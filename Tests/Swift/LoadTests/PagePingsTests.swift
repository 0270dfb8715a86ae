import NIOCore
import Testing

@testable import Load

@Suite struct PagePingsTests {
    /// The seconds at which a page pings that gets only pongs.
    private func pings(isUrgent: Bool, seconds: Int64) -> [Int64] {
        let start = NIODeadline.uptimeNanoseconds(0) + .hours(1)
        var (page, now, times) = (PagePings(), start, [Int64]())
        page.lastFrame = start
        while now <= start + .seconds(seconds) {
            let step = page.tick(isUrgent: isUrgent, now: now)
            if step.pings {
                times.append((now - start).nanoseconds / 1_000_000_000)
                page.lastFrame = now + .milliseconds(1)
            }
            now = now + step.next
        }
        return times
    }

    @Test func `a player pings as the page does`() {
        #expect(pings(isUrgent: false, seconds: 45) == [20, 40])
        #expect(pings(isUrgent: true, seconds: 25) == [4, 14, 24])
    }
}
