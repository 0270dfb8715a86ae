package import Gateway
package import Link
package import Monitoring
internal import Policy
package import Scaler

extension NodeReport.Status {
    /// The summary of this node that every other node receives.
    ///
    /// - Parameters:
    ///   - cpu: the share of the available CPU time, from 0 to 1; nil if it was not measured.
    ///   - alarms: alarms about this node, which the others can't detect themselves.
    package init(
        listener: PlayerListener?, scaler: ScalerStatus?, cpu: Double?,
        process: ProcessMetrics = .current, alarms: [Alarm] = [], metrics: ReportedMetrics?
    ) {
        self.init(
            connections: listener?.connections ?? 0,
            cpuPermille: cpu.map { Int(($0 * 1_000).rounded()) },
            memoryBytes: process.residentBytes, scaler: scaler?.digest,
            alarms: alarms.map {
                AlarmDigest(
                    name: $0.name, isCritical: $0.severity == .critical, text: $0.text,
                    ageSeconds: $0.ageSeconds)
            }, metrics: metrics, cluster: scaler?.metrics)
    }
}

extension ScalerStatus {
    /// The scaler's state for nodes without a scaler; nil if this node's scaler is not active.
    fileprivate var digest: ScalerDigest? {
        guard report.isActing else { return nil }
        return ScalerDigest(
            instances: report.instances.count,
            decision: report.decisions.last.map(ScalerDigest.Decision.init),
            action: report.lastAction.map(ScalerDigest.Decision.init), policy: policy.digest)
    }
}

extension ScalerReport {
    /// The latest decision that changed the number of servers.
    var lastAction: Policy.Decision? { decisions.last { $0.target != $0.current } }
}

extension ScalerDigest.Decision {
    init(_ decision: Policy.Decision) {
        self.init(
            milliseconds: decision.time.milliseconds, change: decision.target - decision.current,
            rule: decision.rule, reason: decision.line)
    }
}
