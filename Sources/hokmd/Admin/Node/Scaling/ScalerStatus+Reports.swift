import Core
import JSON
import Link
import Monitoring
import Policy
import Scaler

/// Converts the state of a scaler to the reports and metrics of the admin port.
extension ScalerStatus {
    /// - Parameter timeline: has the results of the decisions.
    func report(at now: Moment, timeline: Timeline? = nil) -> ScalingReport {
        var scaling = ScalingReport(
            active: report.acting != nil, acting: report.acting,
            policy: PolicySummary(policy.digest),
            instances: report.instances.map { instance in
                ScalingReport.Instance(
                    instance: instance.id.name,
                    node: instance.hasJoined ? instance.id.name : nil,
                    state: instance.state.rawValue, ageSeconds: age(instance.since, now))
            },
            decisions: report.decisions.reversed().map { decision in
                var report = DecisionReport(decision, at: now)
                report.result = timeline?.event(of: decision)?.result(at: now)
                return report
            })
        scaling.override = override.map {
            ScalingReport.Override(
                policy: $0.policy, replaces: $0.replaces, since: $0.since.text,
                until: $0.until?.text, by: $0.by)
        }
        return scaling
    }

    func summary(at now: Moment) -> ScalerSummary {
        ScalerSummary(
            acting: report.acting, policy: PolicySummary(policy.digest),
            instances: report.instances.count,
            lastDecision: report.decisions.last.map { DecisionReport($0, at: now) },
            lastAction: report.lastAction.map { DecisionReport($0, at: now) })
    }

    var families: [MetricFamily] {
        Self.families(of: report, loads: policy.loads, refusals: policy.refusals)
    }

    /// - Parameters:
    ///   - loads: how many policy files were accepted.
    ///   - refusals: how many policy files were refused.
    static func families(of report: ScalerReport, loads: Int, refusals: Int) -> [MetricFamily] {
        return [
            MetricFamily(
                "hokmd_scaler_acting", .gauge, "Whether this node's scaler acts.",
                report.isActing ? 1 : 0),
            MetricFamily(
                "hokmd_scaler_target_instances", .gauge, "The desired number of servers.",
                Double(report.target ?? 0)),
            MetricFamily(
                "hokmd_scaler_instances", .gauge, "Servers that the scaler started or found.",
                by: "state",
                Instance.Phase.allCases.map { state in
                    (state.rawValue, Double(report.instances.count { $0.state == state }))
                }),
            MetricFamily(
                "hokmd_scaler_alarms", .gauge, "1 while the alarm is raised.", by: "alarm",
                AlarmKind.ofScaler.map { alarm in
                    (alarm.nameInScaler, report.alarms.contains(alarm) ? 1 : 0)
                }),
            MetricFamily(
                "hokmd_policy_loads_total", .counter, "Policy files that were read.",
                by: "outcome",
                [("loaded", Double(loads)), ("refused", Double(refusals))]),
        ] + report.counters.families(of: .scaler) + RolloutMetrics.families(of: report)
    }

    private func age(_ since: Moment, _ now: Moment) -> Int {
        max(0, Int((now - since) / .seconds(1)))
    }
}

extension ScalingReport {
    /// The report of a node without a scaler, made from the summary that every node receives of the
    /// active one.
    init(_ scaler: ScalerSummary?) {
        self.init(
            active: scaler?.acting != nil, acting: scaler?.acting, policy: scaler?.policy,
            decisions: scaler?.lastDecision.map { [$0] } ?? [])
    }
}

extension PolicyStatus {
    var digest: PolicyDigest {
        var digest = PolicyDigest(
            name: policy.active, file: source,
            milliseconds: loadedAt.milliseconds, refusal: refusal)
        digest.node = author
        return digest
    }
}

extension PolicySummary {
    init(_ policy: PolicyDigest) {
        self.init(
            name: policy.name, file: policy.file,
            loadedAt: RFC3339.text(Moment(milliseconds: policy.milliseconds)),
            refusal: policy.refusal, node: policy.node)
    }
}

extension DecisionReport {
    init(_ decision: Policy.Decision, at now: Moment) {
        self.init(
            ScalerDigest.Decision(decision), at: now, figures: Metrics(values: decision.metrics))
        let others = decision.others
        from = decision.current + others
        to = decision.target + others
    }

    init(_ decision: ScalerDigest.Decision, at now: Moment, figures: Metrics = Metrics()) {
        let change = decision.change
        let time = Moment(milliseconds: decision.milliseconds)
        self.init(
            at: RFC3339.text(time), ageSeconds: max(0, Int((now - time) / .seconds(1))),
            action: change == 0 ? "none" : change > 0 ? "add" : "remove", count: abs(change),
            rule: decision.rule, reason: decision.reason, figures: figures)
    }

    /// Returns nil if the event is no scaling.
    init?(_ event: TimelineEvent, at now: Moment) {
        guard let change = event.change else { return nil }
        self.init(
            ScalerDigest.Decision(
                milliseconds: event.at.milliseconds, change: change.to - change.from,
                rule: change.rule, reason: event.text), at: now,
            figures: Metrics(values: change.metrics.map { ($0.key, $0.value.double ?? 0) }))
        from = change.from + change.others
        to = change.to + change.others
        result = event.result(at: now)
    }
}

extension TimelineEvent {
    fileprivate func result(at now: Moment) -> DecisionReport.Outcome? {
        change.map {
            DecisionReport.Outcome(
                state: $0.state.rawValue, seconds: $0.seconds ?? max(now - at, .zero).inSeconds,
                roomsMoved: $0.roomsMoved, reason: $0.failure)
        }
    }
}

extension RFC3339 {
    fileprivate static func text(_ moment: Moment) -> String {
        text(nanoseconds: moment.milliseconds * 1_000_000)
    }
}
