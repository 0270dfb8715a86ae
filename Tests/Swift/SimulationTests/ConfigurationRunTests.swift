import FaultInjection
import Simulation
import Testing

@Suite struct ConfigurationRunTests {
    @Test(arguments: UInt64(1)...12)
    func `the configuration survives edits, joins, restores and faults`(seed: UInt64) {
        var run = ConfigurationRun(seed: seed)
        #expect(run.run() == nil)
    }

    @Test(arguments: [
        (InjectedConfigurationBug.joinerEdits, Violation.Invariant.onlyOperators),
        (.restoreEdits, .onlyOperators), (.servesEarly, .servesConfigured),
        (.unchecked, .checkedWhole),
        (.unsharedProvisioner, .inForceOrAlarm), (.unstoredDraft, .storedByQuorum),
        (.allSecrets, .secretsStay),
    ])
    func `the oracle finds each rule that is removed`(
        bug: InjectedConfigurationBug, invariant: Violation.Invariant
    ) {
        let found = BugSearch.first(in: 1...200) {
            ConfigurationRun(seed: $0, bug: $1 ? bug : .none)
        }
        #expect(found?.finding.invariant == invariant)
    }
}
