internal import Glibc

/// States a rule that only a bug can break. Unlike `assert`, it is also checked in the optimised
/// simulator. A released node does not evaluate it, so it may be costly and never ends a server.
///
/// The rules of a single room are checked in production too: see `RoomInvariants`.
@inlinable
package func invariant(_ holds: @autoclosure () -> Bool, _ rule: StaticString) {
    if Invariants.areChecked, !holds() { Invariants.report(rule) }
}

@usableFromInline
package enum Invariants {
    /// Set this variable at the start of an optimised program to have it check invariants.
    package static let variable = "HOKMD_CHECK_INVARIANTS"
    @usableFromInline
    static let areChecked = _isDebugAssertConfiguration() || getenv(variable) != nil

    /// Receives the broken rules. Without it, the first one ends the process.
    @TaskLocal package static var observer: (@Sendable (String) -> Void)?

    @usableFromInline
    package static func report(_ rule: StaticString) {
        guard let observer else { preconditionFailure("broken invariant: \(rule)") }
        observer("\(rule)")
    }
}
