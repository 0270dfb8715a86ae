internal import Core
internal import Link
internal import Policy
internal import Text

/// Finds the causes of the scaler's alarms, in the last decision and in the roster.
struct ScalerAlarmWatch: Sendable {
    private var register = AlarmRegister()
    private var collapse = CollapseWatch()

    var raised: [RaisedAlarm] { register.raised }

    mutating func receive(_ report: NodeReport, at now: Moment) {
        collapse.receive(report, at: now)
    }
    mutating func mapTimes(_ map: (Moment) -> Moment) { register.mapTimes(map) }

    /// - Parameter rollout: the running rollout, or else the last one.
    mutating func update(
        _ leadership: Leadership, _ decision: Decision?, _ rollout: Rollout?, _ goal: Goal,
        _ roster: Roster, _ context: inout ScalerContext
    ) {
        let now = context.now
        var causes: [ScalerAlarm: String] = [:]
        if leadership.isActing {
            causes = Self.causes(in: roster, goal, context)
            causes[.badRelease] = Self.badReleases(roster.versions, rollout, at: now)
            if goal.policy.mode != .off, let decision {
                addCauses(of: decision, goal.policy, &causes)
            }
        }
        if leadership.role != .watching, let since = roster.inventory.unansweredSince,
            now - since >= context.settings.listStaleAfter
        {
            causes[.provisionerSilent] =
                "The provisioner has not listed its servers for \(Int((now - since).inSeconds)) s, "
                + "so the scaler changes nothing."
        }
        for (alarm, isRaised) in register.update(causes, at: now, isActing: leadership.isActing) {
            context.effects.append(.alarm(alarm, isRaised: isRaised))
        }
    }

    private mutating func addCauses(
        of decision: Decision, _ policy: ScalingPolicy, _ causes: inout [ScalerAlarm: String]
    ) {
        causes[.budgetSpent] = decision.shortageOfBudget
        for alarm in ScalerAlarm.allCases {
            guard let alert = alarm.alert, alert != .overBudget,
                decision.outcome.alerts.contains(alert)
            else { continue }
            // Without any server there are no metrics. Other alarms report that case.
            guard alarm != .metricsMissing || decision.input.metrics.serving > 0 else { continue }
            causes[alarm] = decision.text(of: alert)
        }
        // In a dry run, the guard keeps no server.
        let outage = collapse.update(decision, by: policy.guards.collapse)
        causes[.playersCollapsed] = policy.mode == .act ? outage : nil
    }

    private static func causes(in roster: Roster, _ goal: Goal, _ context: ScalerContext)
        -> [ScalerAlarm: String]
    {
        func names(of instances: [Instance]) -> String {
            instances.map(\.id.name).joined(separator: ", ")
        }
        var causes: [ScalerAlarm: String] = [:]
        let failures = goal.engine.failures
        let target = goal.engine.target ?? 0
        if failures >= 3, case let ready = goal.count(roster).ready, ready < target {
            let last = roster.lastLaunchFailure
            causes[.launchesFail] =
                "\(failures) launches in a row failed, and \(ready) of \(target) servers are ready."
                + (last.isEmpty ? "" : " Reason of the last: \(last).")
        }
        // Only counts actions that are still needed.
        let waiting = roster.actions.blockedByAudit
        if waiting > 0 {
            causes[.auditFails] =
                "The audit log cannot be written, so \(Quantities.counted(waiting, "action")) of the scaler "
                + (waiting == 1 ? "waits." : "wait.")
        }
        let foreign = roster.inventory.foreignCount
        if foreign > 0 {
            causes[.foreignInstances] =
                "The provisioner lists \(Quantities.counted(foreign, "server")) that no scaler named, and the "
                + "scaler leaves them alone."
        }
        let stuck = roster.instances.filter {
            (roster.actions[.terminate, $0.id]?.action.attempt ?? 0) > 3
        }
        if !stuck.isEmpty {
            causes[.terminationsFail] = "Ended three times and still there: \(names(of: stuck))."
        }
        let limit = context.settings.drainAlarmAfter
        let slow = roster.instances.filter {
            $0.phase == .draining && context.now - $0.since >= limit
        }
        if !slow.isEmpty {
            let rooms = slow.reduce(0) { $0 + (roster.members[$1.id.name]?.rooms ?? 0) }
            causes[.drainSlow] =
                "Draining for more than \(Int(limit.inSeconds) / 60) minutes: "
                + "\(names(of: slow)), with \(rooms) rooms left."
        }
        return causes
    }

    private static func badReleases(_ versions: VersionHistory, _ rollout: Rollout?, at now: Moment)
        -> String?
    {
        var bad = versions.recentRollBacks(at: now).map {
            "Version \($0.version) was rolled back: \($0.reason)."
        }
        if let rollout, let failure = rollout.failure,
            rollout.phase.isActive || now - rollout.since < ScalerLimits.rollBackFor
        {
            let fate = rollout.isPaused ? "is paused in its rollout" : "was rolled back"
            bad.append("Version \(rollout.order.version) \(fate): \(failure).")
        }
        return bad.isEmpty ? nil : bad.joined(separator: " ")
    }
}
