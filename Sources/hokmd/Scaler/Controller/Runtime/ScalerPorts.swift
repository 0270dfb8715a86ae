package import Provisioners

/// The functions through which the scaler uses the rest of the program: the audit log, the metrics
/// and the provisioners.
package struct ScalerPorts: Sendable {
    package typealias Fields = [(key: String, value: String)]

    /// Writes an action to the audit log. MUST return only when the entry would survive a crash,
    /// and MUST throw if it can't be written: then the action is not carried out.
    package var auditAction: @Sendable (_ event: String, _ fields: Fields) async throws -> Void
    /// Writes an event that has already happened to the audit log.
    package var auditEvent: @Sendable (_ event: String, _ fields: Fields) -> Void
    /// Counts the outcome of an action.
    package var count: @Sendable (ScalerAction, ScalerAction.Outcome) -> Void
    /// Creates the provisioner for checked settings.
    package var provisioner: @Sendable (ProvisionerPlan) -> any Provisioner
    /// Plays a synthetic match on the named server, within a time limit of its own. Returns why it
    /// failed, or nil.
    package var checkServer: @Sendable (String) async -> String?
    /// Has the named balancer ask so many players to move, after a delay.
    package var movePlayers: @Sendable (Int, String, Duration) async -> Void

    package init(
        auditAction: @escaping @Sendable (String, Fields) async throws -> Void,
        auditEvent: @escaping @Sendable (String, Fields) -> Void,
        count: @escaping @Sendable (ScalerAction, ScalerAction.Outcome) -> Void,
        provisioner: @escaping @Sendable (ProvisionerPlan) -> any Provisioner,
        checkServer: @escaping @Sendable (String) async -> String?,
        movePlayers: @escaping @Sendable (Int, String, Duration) async -> Void
    ) {
        self.movePlayers = movePlayers
        self.auditAction = auditAction
        self.auditEvent = auditEvent
        self.count = count
        self.provisioner = provisioner
        self.checkServer = checkServer
    }
}
