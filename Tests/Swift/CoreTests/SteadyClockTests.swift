import Core
import Testing

@Suite struct SteadyClockTests {
    private let year = Duration.seconds(365 * 86_400)

    @Test func `a clock that is a year ahead for an hour makes data an hour older`() {
        var clock = SteadyClock()
        clock.advance(by: .zero, shown: year)
        #expect(clock.ahead == year)
        clock.advance(by: .seconds(3_600), shown: .seconds(3_600))
        #expect(clock.ahead == year - .seconds(3_600))
        clock.advance(by: .zero, shown: .zero - year)
        #expect(clock.lead == .seconds(-3_600) && clock.ahead == .zero)
    }

    @Test(arguments: [(3_600, 3_540), (-3_600, 7_080), (60, 0), (-60, 0)])
    func `it reaches a new time that lasts, and follows a small step at once`(
        jump: Int, seconds: Int
    ) {
        var (clock, waited) = (SteadyClock(), 0)
        clock.advance(by: .zero, shown: .seconds(jump))
        while clock.lead != .zero, waited < 10_000 {
            clock.advance(by: .seconds(1), shown: .seconds(1))
            waited += 1
        }
        #expect(waited == seconds)
    }
}
