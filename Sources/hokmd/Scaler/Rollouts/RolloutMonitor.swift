/// What one scaler knows about rollouts besides the shared `RolloutRecord`.
struct RolloutMonitor: Sendable {
    var comparison = VersionComparison()
    var checks = ServerChecks()
    var load = RolloutLoadFilter()
    /// The version that the provisioner launches by default, as of its last list.
    var defaultVersion: String?
    /// The version whose rollout a dry run has reported.
    var skippedVersion: String?
    /// The servers that were sent a role since the last decision.
    var ordered: Set<InstanceID> = []

    mutating func discardFindings() { (comparison, checks) = (VersionComparison(), ServerChecks()) }
}
