/// One repeatable run of a system under random faults.
///
/// The simulators and the storms of single components conform to it. Each defines its own faults
/// and checks. They share the order of the phases (`execute`), the drawing of faults (`FaultMix`),
/// and the proof that the checks work (`BugSearch`).
package protocol FaultRun {
    associatedtype Finding

    /// Runs the system while faults occur.
    mutating func injectFaults()

    /// Ends all faults, gives the system time to recover, and checks that it did.
    mutating func recover()

    /// The first violation of an invariant, or nil if there was none so far.
    var finding: Finding? { get }
}

extension FaultRun {
    /// Runs both phases. A system that violated an invariant is left as it is, for inspection.
    @discardableResult
    package mutating func execute() -> Finding? {
        injectFaults()
        if finding == nil { recover() }
        return finding
    }
}
