package import JSON

/// The scaler's latest decisions and the policy behind them.
package struct ScalerSummary: AdminReport {
    /// The node with the active scaler; nil if there is none.
    package var acting: String?
    /// The policy in force; nil if unknown.
    package var policy: PolicySummary?
    package var instances: Int
    package var lastDecision: DecisionReport?
    /// The latest decision that changed the number of servers.
    package var lastAction: DecisionReport?

    package init(
        acting: String?, policy: PolicySummary? = nil, instances: Int,
        lastDecision: DecisionReport?, lastAction: DecisionReport? = nil
    ) {
        self.policy = policy
        self.lastAction = lastAction
        self.acting = acting
        self.instances = instances
        self.lastDecision = lastDecision
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("acting", acting)
        writer.member("policy", report: policy)
        writer.member("instances", instances)
        writer.member("last_decision", report: lastDecision)
        writer.member("last_action", report: lastAction)
        writer.endObject()
    }
}
