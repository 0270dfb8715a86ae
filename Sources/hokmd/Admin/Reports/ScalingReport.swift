package import JSON

/// The scaler's instances, its decisions and the policy behind them.
package struct ScalingReport: AdminReport {
    /// Whether the cluster has an active scaler.
    package var isActive: Bool
    /// The node with the active scaler.
    package var acting: String?
    package var policy: PolicySummary?
    package var instances: [InstanceReport]
    /// Newest first.
    package var decisions: [DecisionReport]
    /// Whether there are older changes than those in `decisions`.
    package var hasMore = false
    package var override: PolicyOverrideReport?

    package init(
        isActive: Bool, acting: String? = nil, policy: PolicySummary? = nil,
        instances: [InstanceReport] = [], decisions: [DecisionReport] = []
    ) {
        self.isActive = isActive
        self.acting = acting
        self.policy = policy
        self.instances = instances
        self.decisions = decisions
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("active", flag: isActive)
        writer.member("acting", acting)
        writer.member("policy", report: policy)
        writer.member("instances", reports: instances)
        writer.member("decisions", reports: decisions)
        writer.member("more", flag: hasMore)
        writer.member("override", report: override)
        writer.endObject()
    }
}
