import Core
import Testing

@testable import Gateway

@Suite struct OverheadBudgetTests {
    private func survivesAMinute(ofPingsEach interval: Duration) -> Bool {
        var budget = OverheadBudget()
        for number in 0..<Int(Duration.seconds(60) / interval) {
            budget.spend(.filler, now: Instant.origin.advanced(by: interval * number))
        }
        return !budget.isExhausted
    }

    @Test func `a client may ping 25 times a second`() {
        #expect(survivesAMinute(ofPingsEach: .milliseconds(40)))
        #expect(!survivesAMinute(ofPingsEach: .milliseconds(30)))
    }

    @Test func `a long silence saves no more than one burst`() {
        var budget = OverheadBudget()
        let late = Instant.origin.advanced(by: .seconds(3_600))
        budget.spend(.filler, count: 125, now: late)
        #expect(!budget.isExhausted)
        budget.spend(.piece, now: late)
        #expect(budget.isExhausted)
    }
}
