package import Core
internal import Link
package import Monitoring
internal import Policy
internal import Provisioners
internal import Text

/// Finds the causes of the scaler's alarms, in the last decision and in the roster.
struct ScalerAlarmWatch: Sendable {
    private var tracker = AlarmTracker<Moment>()
    private var collapse = CollapseWatch()
    var shortage = Shortage()

    /// The alarms that follow from an alert in a decision. The alarm about the budget has a condition of its own.
    private static let alerts: [(kind: AlarmKind, alert: Alert)] = [
        (.scalerBudgetBelowMinimum, .budgetBelowMinimum), (.scalerAtMaximum, .atMaximum),
        (.scalerFlapping, .flapping), (.scalerMetricsMissing, .metricsMissing),
        (.scalerEmergencyPersists, .emergencyPersists),
    ]
    /// There is a decision every second, and a load near a limit crosses it again and again. So these alarms end
    /// only after a minute without their cause.
    private static let lingering: Set<AlarmKind> = [
        .scalerBudgetSpent, .scalerBudgetBelowMinimum, .scalerAtMaximum, .scalerPlayersCollapsed,
        .scalerFlapping,
    ]

    /// In the order of `AlarmKind`.
    var raised: [RaisedAlarm] {
        let entries = tracker.raised
        guard !entries.isEmpty else { return [] }
        return AlarmKind.ofScaler.compactMap { kind in
            entries.first { $0.cause.alarm.name == kind.rawValue }.map {
                RaisedAlarm(alarm: kind, since: $0.since, text: $0.cause.alarm.text)
            }
        }
    }

    mutating func receive(_ report: NodeReport, at now: Moment) {
        collapse.receive(report, at: now)
    }
    mutating func mapTimes(_ map: (Moment) -> Moment) { tracker.mapTimes(map) }

    mutating func update(
        _ leadership: Leadership, _ planner: Planner, _ rollouts: RolloutRecord, _ goal: Goal,
        _ roster: Roster, _ balancers: inout BalancerFleet, in cluster: ClusterState?,
        _ context: inout ScalerContext
    ) {
        let now = context.now
        var causes: [AlarmKind: String] = [:]
        if leadership.isActing {
            causes = Self.causes(in: roster, context).merging(
                Self.causes(in: balancers.roster, context)
            ) { "\($0) \($1)" }
            let foreign = roster.inventory.unnamed + roster.foreign + balancers.roster.foreign
            let rented = roster.rented(context) + balancers.roster.rented(context)
            let unlisted = roster.unlisted(context) + balancers.unlisted(context)
            let left = LeftBehind(
                rented: rented, policy: goal.policy,
                rollouts: rollouts, context: context)
            causes[.scalerForeignInstances] = Self.joined(
                left.unattended,
                unlisted.isEmpty ? nil : Self.text(ofUnlisted: unlisted),
                Self.text(ofForeign: foreign))
            causes[.scalerBadRelease] = Self.joined(
                Self.badReleases(roster.versions, rollouts.latest, at: now),
                left.outdated(beside: cluster?.release))
            if goal.policy.mode != .off, let decision = planner.decisions.latest {
                addCauses(of: decision, goal.policy, &causes)
                causes[.scalerEmergencyPersists]? += Self.hotSpots(decision, planner, roster)
            }
            causes[.scalerAtMaximum] = Self.joined(causes[.scalerAtMaximum], balancers.excess)
        }
        // A standby measures a shortage too, so that its takeover leaves no gap in the alarm.
        let text = raised.first { $0.alarm == .scalerLaunchesFail }?.text
        let startTime = goal.policy.capacity.startTime(learned: planner.startTime)
        let lack = Self.joined(
            shortage.update(goal, roster, startTime: startTime, alarm: text, context),
            balancers.updateShortage(alarm: text, context))
        // A successor may wait long for its first list.
        if let cluster, cluster.firstScaler == cluster.own {
            causes[.scalerDNSFails] = balancers.entry.problem
            causes[.scalerLaunchesFail] = lack
        }
        causes[.scalerProvisionerSilent] = Self.silence(
            of: roster.inventory, standby: leadership.role == .watching ? cluster?.own.name : nil,
            context)
        // In a crash loop, each new server would end the alarm for a moment.
        let isLoop =
            roster.backoff.isCrashLoop
            && now - (roster.backoff.retryAt ?? now) < ScalerLimits.probation
        track(
            causes, lingering: Self.lingering.union(isLoop ? [.scalerLaunchesFail] : []),
            isActing: leadership.isActing, &context)
    }

    /// - Parameter standby: this node's name, unless its scaler acts or is about to.
    private static func silence(of inventory: Inventory, standby: String?, _ context: ScalerContext)
        -> String?
    {
        guard let time = inventory.silence(context) else { return nil }
        let report = inventory.failure.map { " It reports: \($0)." }
        guard let standby else {
            return "The provisioner has not listed its servers for \(Int(time.inSeconds)) s, "
                + "so the scaler changes nothing.\(report ?? "")"
        }
        guard let report, !context.settings.hasPrivateList else { return nil }
        return "The provisioner fails on \(standby), so that scaler could not take over.\(report)"
    }

    private static func joined(_ texts: String?...) -> String? {
        let present = texts.compactMap(\.self)
        return present.isEmpty ? nil : present.joined(separator: " ")
    }

    /// Names the server with the highest value for each rule that more servers have not helped.
    private static func hotSpots(_ decision: Decision, _ planner: Planner, _ roster: Roster)
        -> String
    {
        let oldest = decision.time - planner.engine.policy.guards.missing.staleAfter
        let servers = roster.members.keys.sorted()
        var text = ""
        for metric in decision.outcome.rules.compactMap(\.metric) {
            func value(_ server: String) -> Double {
                planner.collector.value(metric, of: server, notBefore: oldest) ?? 0
            }
            guard let server = servers.max(by: { value($0) < value($1) }) else { continue }
            text += " \(server) has the highest value of \(metric.name)."
        }
        return text
    }

    /// A scaler that does not act ends its alarms at once, since the active one raises its own.
    private mutating func track(
        _ texts: [AlarmKind: String], lingering: Set<AlarmKind>, isActing: Bool,
        _ context: inout ScalerContext
    ) {
        let before = raised.map(\.alarm)
        let causes = texts.map { kind, text in
            var cause = AlarmCause(kind, text)
            if lingering.contains(kind) { cause.endsAfter = .seconds(60) }
            return cause
        }
        tracker.update(causes, at: context.now, endsAtOnce: !isActing)
        let after = raised.map(\.alarm)
        guard before != after else { return }
        for kind in AlarmKind.ofScaler where before.contains(kind) != after.contains(kind) {
            context.effects.append(.alarm(kind, isRaised: after.contains(kind)))
        }
    }

    private mutating func addCauses(
        of decision: Decision, _ policy: ScalingPolicy, _ causes: inout [AlarmKind: String]
    ) {
        causes[.scalerBudgetSpent] = decision.shortageOfBudget
        for (alarm, alert) in Self.alerts where decision.outcome.alerts.contains(alert) {
            // Without any server there are no metrics. Other alarms report that case.
            guard alarm != .scalerMetricsMissing || decision.input.metrics.serving > 0 else {
                continue
            }
            causes[alarm] = decision.text(of: alert)
        }
        // In a dry run, the guard keeps no server.
        let outage = collapse.update(decision, by: policy.guards.collapse)
        causes[.scalerPlayersCollapsed] = policy.mode == .act ? outage : nil
    }

    static func text(ofUnlisted instances: [InstanceID]) -> String {
        let shown = Quantities.listed(instances.map(\.name), atMost: 10)
        return
            "The provisioner no longer lists \(shown), so the scaler can't delete them. "
            + "Restore their labels, or drain and delete them by hand."
    }

    private static func text(ofForeign instances: [InstanceID]) -> String? {
        guard !instances.isEmpty else { return nil }
        let shown = Quantities.listed(instances.map { Instance.bounded($0.name) }, atMost: 10)
        return
            "The provisioner lists \(shown), which this cluster has "
            + "not launched. The scaler leaves them alone."
    }

    private static func causes(in roster: Roster, _ context: ScalerContext)
        -> [AlarmKind: String]
    {
        func names(of instances: [Instance]) -> String {
            instances.map(\.id.name).joined(separator: ", ")
        }
        var causes: [AlarmKind: String] = [:]
        // Only counts actions that are still needed.
        let waiting = roster.actions.blockedByAudit
        if waiting > 0 {
            causes[.scalerAuditFails] =
                "The audit log cannot be written, so \(Quantities.counted(waiting, "action")) of the scaler "
                + (waiting == 1 ? "waits." : "wait.")
        }
        let stuck = roster.instances.filter {
            (roster.actions[.terminate, $0.id]?.action.attempt ?? 0) > 3
        }
        if let doubt = stuck.lazy.compactMap({ roster.inventory.doubt(about: $0.id) }).first {
            causes[.scalerTerminationsFail] =
                "These machines may still be rented: \(names(of: stuck)). Repair their former provisioner, "
                + "or delete them by hand and run `hokmd forget NAME`. That provisioner fails: \(doubt)."
        } else if !stuck.isEmpty {
            causes[.scalerTerminationsFail] =
                "These nodes still run after three attempts to stop them: \(names(of: stuck))."
        }
        let limit = context.settings.drainAlarmAfter
        let slow = roster.instances.filter {
            $0.phase == .draining && context.now - $0.since >= limit
        }
        if !slow.isEmpty {
            let rooms = slow.reduce(0) { $0 + (roster.members[$1.id.name]?.rooms ?? 0) }
            causes[.scalerDrainSlow] =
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
            bad.append("Version \(rollout.spec.version) \(fate): \(failure).")
        }
        return bad.isEmpty ? nil : bad.joined(separator: " ")
    }
}

/// A raised alarm with its text.
package struct RaisedAlarm: Equatable, Sendable {
    package var alarm: AlarmKind
    /// When this scaler first saw the cause.
    package var since: Moment
    /// One or two sentences with numbers.
    package var text: String
}
