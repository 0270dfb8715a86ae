package import Policy

/// The functions through which the scaler uses the rest of the program: the audit log, the metrics,
/// the provisioners and the policy file.
package struct ScalerPorts: Sendable {
    package typealias Fields = [(key: String, value: String)]

    /// Writes an action to the audit log. MUST return only when the entry would survive a crash,
    /// and MUST throw if it can't be written: then the action is not carried out.
    package var record: @Sendable (_ event: String, _ fields: Fields) async throws -> Void
    /// Writes an event that has already happened to the audit log.
    package var note: @Sendable (_ event: String, _ fields: Fields) -> Void
    /// Counts the outcome of an action.
    package var count: @Sendable (ScalerAction, ScalerAction.Outcome) -> Void
    /// Creates the provisioner for checked settings.
    package var provisioner: @Sendable (ProvisionerPlan) -> any Provisioner
    /// Reads and checks a policy file. May block.
    package var read: @Sendable (String) -> PolicyWatcher.Finding

    package init(
        record: @escaping @Sendable (String, Fields) async throws -> Void,
        note: @escaping @Sendable (String, Fields) -> Void,
        count: @escaping @Sendable (ScalerAction, ScalerAction.Outcome) -> Void,
        provisioner: @escaping @Sendable (ProvisionerPlan) -> any Provisioner,
        read: @escaping @Sendable (String) -> PolicyWatcher.Finding
    ) {
        self.record = record
        self.note = note
        self.count = count
        self.provisioner = provisioner
        self.read = read
    }
}

/// The current policy, and the result of the last attempt to reload its file.
package struct PolicyStatus: Equatable, Sendable {
    package var policy: ScalingPolicy
    /// The path of the file, or the name of the built-in policy.
    package var source: String
    package var loadedAt: Moment
    /// Why the present content of the file is not used; nil if it is.
    package var refusal: String?
    /// How many versions of the file were accepted and refused since the start.
    package var loads = 1
    package var refusals = 0

    package init(_ policy: ScalingPolicy, source: String, loadedAt: Moment) {
        self.policy = policy
        self.source = source
        self.loadedAt = loadedAt
    }

    package mutating func take(_ finding: PolicyWatcher.Finding, at now: Moment) {
        switch finding {
        case .loaded(let policy):
            self.policy = policy
            loadedAt = now
            refusal = nil
            loads += 1
        case .refused(let reason):
            refusal = reason
            refusals += 1
        case .gone:
            refusal = "\(source): the file is gone; the policy before stays"
            refusals += 1
        }
    }
}

/// The status of a scaler, for the dashboard and `hokmd status`.
package struct ScalerStatus: Sendable {
    package var report: ScalerReport
    package var policy: PolicyStatus
    package var provisioner: String
    package var isDryRun: Bool
    /// Why the scaler's state can't be written to its directory; nil if it can, or if there is no
    /// directory.
    package var storeFault: String?
}
