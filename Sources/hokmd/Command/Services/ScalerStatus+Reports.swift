import Admin
import Link
import Policy
import Scaler

/// Converts the state of a scaler to the reports and metrics of the admin port.
extension ScalerStatus {
    func report(at now: Moment) -> ScalingReport {
        ScalingReport(
            isActive: report.acting != nil, acting: report.acting,
            policy: PolicySummary(policy.digest),
            instances: report.instances.map { instance in
                InstanceReport(
                    instance: instance.id.name,
                    node: instance.hasJoined ? instance.id.name : nil,
                    state: instance.state.rawValue, ageSeconds: age(instance.since, now))
            },
            decisions: report.decisions.reversed().map { DecisionReport($0, at: now) })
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
        let counters = report.counters
        let totals: [(String, String, Int)] = [
            ("decisions", "Decisions, also those to do nothing.", counters.decisions),
            ("replacements", "Servers that died and were replaced.", counters.replaced),
            ("rollbacks", "Versions that were given up.", counters.rollBacks),
            ("takeovers", "How often this node's scaler began to act.", counters.takeOvers),
            ("orphans", "Listed servers that the scaler had no record of.", counters.orphans),
            ("launches", "Launches that were requested.", counters.launches),
            ("launch_failures", "Servers that did not become ready.", counters.launchesFailed),
            ("drains", "Servers that were asked to give their rooms away.", counters.drains),
            ("terminations", "Servers that were ended.", counters.terminations),
        ]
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
                ScalerAlarm.allCases.map { alarm in
                    (alarm.metricName, report.alarms.contains(alarm) ? 1 : 0)
                }),
            MetricFamily(
                "hokmd_policy_loads_total", .counter, "Policy files that were read.",
                by: "outcome",
                [("loaded", Double(loads)), ("refused", Double(refusals))]),
        ]
            + totals.map { name, help, count in
                MetricFamily("hokmd_scaler_\(name)_total", .counter, help, Double(count))
            }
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
            isActive: scaler?.acting != nil, acting: scaler?.acting, policy: scaler?.policy,
            decisions: scaler?.lastDecision.map { [$0] } ?? [])
    }
}

extension PolicyStatus {
    var digest: PolicyDigest {
        PolicyDigest(
            name: policy.active, file: source, milliseconds: loadedAt.milliseconds,
            refusal: refusal)
    }
}

extension PolicySummary {
    init(_ policy: PolicyDigest) {
        self.init(
            name: policy.name, file: policy.file,
            loadedAt: RFC3339.text(Moment(milliseconds: policy.milliseconds)),
            refusal: policy.refusal)
    }
}

extension DecisionReport {
    init(_ decision: Policy.Decision, at now: Moment) {
        self.init(
            ScalerDigest.Decision(decision), at: now, metrics: Self.metrics(of: decision))
    }

    /// - Parameter metrics: the metrics that the decision was based on, if known.
    init(_ decision: ScalerDigest.Decision, at now: Moment, metrics: [Metric] = []) {
        let (change, time) = (decision.change, Moment(milliseconds: decision.milliseconds))
        self.init(
            at: RFC3339.text(time), ageSeconds: max(0, Int((now - time) / .seconds(1))),
            action: change == 0 ? "none" : change > 0 ? "add" : "remove", count: abs(change),
            rule: decision.rule, reason: decision.reason, metrics: metrics)
    }

    /// The known metrics: the highest value of all servers for shares and times, and the sum for
    /// others.
    private static func metrics(of decision: Policy.Decision) -> [Metric] {
        let metrics = decision.input.metrics
        var list = [
            Metric("instances", metrics.serving), Metric("starting", Double(metrics.starting)),
        ]
        for metric in Policy.Metric.allCases {
            let isLevel = metric.kind == .share || metric.kind == .time
            if let value = metrics[metric].value(isLevel ? .largest : .sum) {
                list.append(Metric(metric.name, value))
            }
        }
        return list
    }
}

extension RFC3339 {
    fileprivate static func text(_ moment: Moment) -> String {
        text(nanoseconds: moment.milliseconds * 1_000_000)
    }
}
