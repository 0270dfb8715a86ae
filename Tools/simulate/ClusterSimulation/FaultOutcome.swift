package import Simulation

/// The outcome of a run that puts a cluster through one kind of fault.
package struct FaultOutcome<Fault: Sendable>: Sendable {
    package let fault: Fault
    /// The longest time for which a player or a commit waited, while the run checked that.
    package let wait: Duration
    package let violation: Violation?
}
