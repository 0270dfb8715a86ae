import Core
import Testing

@testable import Link
@testable import Sockets

@Suite struct RecordAllowanceTests {
    /// Returns how many of 1,000 key updates, one in each interval, are allowed.
    private func allowedUpdates(every interval: Duration, afterData bytes: Int = 0) -> Int {
        var allowance = RecordAllowance(debtBytesMax: TLSLimits().recordDebtBytesMax)
        let start = Instant.origin.advanced(by: .seconds(3_600))
        allowance.countData(bytes: bytes)
        _ = allowance.settle(now: start)
        return (0..<1_000).prefix { number in
            allowance.countControl()
            return allowance.settle(now: start.advanced(by: interval * number))
        }.count
    }

    @Test func `time pays the debt`() {
        #expect(allowedUpdates(every: .milliseconds(130)) == 1_000)
        #expect(allowedUpdates(every: .milliseconds(60)) < 130)
    }

    @Test func `neither earlier data nor a long silence buys a larger burst`() {
        #expect(allowedUpdates(every: .zero, afterData: 16 << 20) == 64)
    }
}
