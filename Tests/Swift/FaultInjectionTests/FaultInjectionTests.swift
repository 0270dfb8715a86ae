import Core
import FaultInjection
import Testing

@Suite struct FaultInjectionTests {
    private struct ScriptedRun: FaultRun {
        var underFaults: String?
        var inRecovery: String?
        var finding: String?

        mutating func injectFaults() { finding = underFaults }
        mutating func recover() { finding = inRecovery }
    }

    @Test func `a run reports the finding of the first phase that has one`() {
        var early = ScriptedRun(underFaults: "lost", inRecovery: "stuck")
        var late = ScriptedRun(inRecovery: "stuck")
        #expect(early.execute() == "lost")
        #expect(late.execute() == "stuck")
    }

    @Test func `a seed that also fails without the bug does not count as finding it`() {
        let found = BugSearch.first(in: 1...9) { seed, hasBug in
            ScriptedRun(inRecovery: seed == 2 || seed >= 5 && hasBug ? "stuck" : nil)
        }
        #expect(found?.seed == 5)
    }

    @Test func `faults are drawn in proportion to their weights`() {
        var generator = SplitMix64(seed: 1)
        var mix = FaultMix<String>()
        mix.add("never", weight: 9, timesOneOf: [0], using: &generator)
        #expect(mix.draw(using: &generator) == nil)
        mix.add("rare", weight: 1)
        mix.add("often", weight: 3)
        let draws = (0..<4_000).map { _ in mix.draw(using: &generator) }
        #expect(Set(draws) == ["rare", "often"])
        #expect((900...1_100).contains(draws.count { $0 == "rare" }))
    }
}
