import Policy

/// Finds the causes of alarms, in the last decision and in the state of the instances.
extension ScalerMachine {
    mutating func updateAlarms() {
        var causes: [ScalerAlarm: String] = [:]
        if leadership.role != .watching, let since = inventory.unansweredSince,
            now - since >= settings.listStaleAfter
        {
            causes[.provisionerSilent] =
                "The provisioner has not listed its servers for \(seconds(since: since)) s, so the "
                + "scaler changes nothing."
        }
        if isActing {
            addCausesOfDecision(to: &causes)
            addCausesOfInstances(to: &causes)
        }
        for (alarm, isRaised) in alarms.update(causes, at: now, isActing: isActing) {
            output.effects.append(.alarm(alarm, isRaised: isRaised))
        }
    }

    private mutating func addCausesOfDecision(to causes: inout [ScalerAlarm: String]) {
        guard policy.mode != .off, let decision = decisions.latest else { return }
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

    private func addCausesOfInstances(to causes: inout [ScalerAlarm: String]) {
        let (failures, target) = (engine.state.failures, engine.state.target ?? 0)
        if failures >= 3, readyCount < target {
            let reason =
                lastLaunchFailure.isEmpty ? "" : " Reason of the last: \(lastLaunchFailure)."
            causes[.launchesFail] =
                "\(failures) launches in a row failed, and \(readyCount) of \(target) servers are "
                + "ready.\(reason)"
        }
        // Only counts actions that are still needed.
        let waiting = actions.blockedByAudit
        if waiting > 0 {
            causes[.auditFails] =
                "The audit log cannot be written, so \(counted(waiting, "action")) of the scaler "
                + (waiting == 1 ? "waits." : "wait.")
        }
        let foreign = inventory.foreignCount
        if foreign > 0 {
            causes[.foreignInstances] =
                "The provisioner lists \(counted(foreign, "server")) that no scaler named, and the "
                + "scaler leaves them alone."
        }
        let stuck = state.instances.filter {
            actions[.terminate, $0.id]?.action.attempt ?? 0 > 3
        }
        if !stuck.isEmpty {
            causes[.terminationsFail] = "Ended three times and still there: \(names(of: stuck))."
        }
        let slow = state.instances.filter {
            $0.phase == .draining && now - $0.since >= settings.drainAlarmAfter
        }
        if !slow.isEmpty {
            let rooms = slow.reduce(0) { $0 + (members[$1.id.name]?.rooms ?? 0) }
            causes[.drainSlow] =
                "Draining for more than \(Int(settings.drainAlarmAfter.inSeconds) / 60) minutes: "
                + "\(names(of: slow)), with \(rooms) rooms left."
        }
        var bad = state.versions.recentRollBacks(at: now).map {
            "Version \($0.version) was rolled back: \($0.reason)."
        }
        if let rollout = state.rollouts.latest, let failure = rollout.failure,
            rollout.phase.isActive || now - rollout.since < ScalerLimits.rollBackFor
        {
            let fate = rollout.isPaused ? "is paused in its rollout" : "was rolled back"
            bad.append("Version \(rollout.order.version) \(fate): \(failure).")
        }
        if !bad.isEmpty { causes[.badRelease] = bad.joined(separator: " ") }
    }

    private func names(of instances: [Instance]) -> String {
        instances.map(\.id.name).joined(separator: ", ")
    }

    private func seconds(since moment: Moment) -> Int { Int((now - moment).inSeconds) }
}

/// `1 server`, `2 servers`.
func counted(_ count: Int, _ noun: String) -> String {
    "\(count) \(noun)\(count == 1 ? "" : "s")"
}
