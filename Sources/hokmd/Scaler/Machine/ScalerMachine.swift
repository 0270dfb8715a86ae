internal import Core
package import Policy

/// Decides which servers to launch and which to end, so that as many run as the scaling policy asks
/// for.
///
/// Each call of `advance` does these steps:
/// 1. `updateLeadership`: checks whether this scaler is the active one (`Leadership`).
/// 2. `updateInstances`: updates the phase of each launched server (`InstanceLifecycle`), from what
///    the cluster and the provisioner's list (`Inventory`) show.
/// 3. `decide`: passes the load to the `PolicyEngine`, which returns the target number of servers.
/// 4. `evaluateVersions`: gives up a new version whose servers fail (`VersionRecord`).
/// 5. `advanceRollout`: moves a rollout to its next phase, or takes it back (`RolloutStep`).
/// 6. `reconcile`: launches servers up to the target, or drains and ends those above it
///    (`ActionTracker`).
///
/// It does no I/O. `ScalerNode` passes it load reports, the state of the cluster and the results of
/// its actions, and calls `advance` after each result and at `nextDeadline`.
///
/// Every scaler of the cluster runs one with the same reports, and one of them acts; see `Leadership`.
/// docs/decisions/scaler.md gives the reasons for its rules.
package struct ScalerMachine: Sendable {
    var settings: ScalerSettings
    var engine: PolicyEngine
    /// The policy as its file selects it. The engine has another one while `isOverridden`.
    var filePolicy: ScalingPolicy
    var isOverridden = false
    var collector = MetricCollector()
    package var history = History()
    var cluster: ClusterState?
    /// The servers of `cluster` by name.
    var members: [String: ClusterState.Server] = [:]
    /// The state from which another scaler continues. `state.engine` is updated only when the state
    /// is shared.
    var state: ScalerState
    var now: Moment
    var (nextDecisionAt, nextShareAt): (Moment, Moment)
    var output = MachineOutput()

    var leadership: Leadership
    var inventory: Inventory
    var actions = ActionTracker()
    var decisions = DecisionLog()
    var alarms = AlarmRegister()
    var collapse = CollapseWatch()
    var failedServers = FailedServers()
    var monitor = RolloutMonitor()

    /// Reasons for the next launches: one for each instance that has to be replaced.
    var replacements: [String] = []
    /// The reason of the last failed launch.
    var lastLaunchFailure = ""
    /// The weight that was last sent to each node; 1 if none was sent.
    var weights: [String: UInt32] = [:]

    var evidence: ActionEvidence { ActionEvidence(members: members, inventory: inventory) }
    var policy: ScalingPolicy { engine.policy }

    package init(
        _ policy: ScalingPolicy, settings: ScalerSettings = ScalerSettings(), at now: Moment
    ) {
        self.settings = settings
        filePolicy = policy
        engine = PolicyEngine(settings.applied(to: policy))
        state = ScalerState(at: now, engine: engine.state)
        self.now = now
        (nextDecisionAt, nextShareAt) = (now, now)
        leadership = Leadership(yieldFor: settings.yieldFor)
        inventory = Inventory(at: now)
    }

    /// The latest time for the next call of `advance`.
    package var nextDeadline: Moment { nextDecisionAt }

    package var report: ScalerReport {
        ScalerReport(
            isActing: isActing, acting: leadership.activeName(in: cluster), mode: policy.mode,
            // In a dry run the engine keeps no target, but an external autoscaler follows this one.
            target: policy.mode == .dryRun ? decisions.latest?.target : engine.state.target,
            instances: state.instances.map { instance in
                ScalerReport.InstanceLine(
                    id: instance.id, state: instance.phase, hasJoined: instance.hasJoined,
                    version: instance.version, since: instance.since,
                    rooms: members[instance.id.name]?.rooms, reason: instance.reason)
            },
            decisions: decisions.recorded, raisedAlarms: alarms.raised, counters: output.counters,
            rollout: rolloutStatus)
    }

    // MARK: Inputs

    /// Teaches the forecast with the minutes that earlier runs stored, oldest first. Must be called
    /// before anything else.
    package mutating func learn(_ minutes: [MinuteRecord]) {
        for minute in minutes where minute.moment <= now {
            engine.learn(metrics: minute.metrics, at: minute.moment)
        }
    }

    /// Stores a node's load report, which arrives about once a second. Counters are totals since
    /// the node's start.
    ///
    /// - Parameter instance: a number that changes with each start of the node.
    package mutating func receive(
        _ values: [Metric: Double], from node: String, instance: UInt64 = 0, at moment: Moment
    ) {
        output.counters.valuesRefused += values.values.count { !($0.isFinite && $0 >= 0) }
        collector.receive(values, from: node, instance: instance, at: moment)
    }

    package mutating func update(_ cluster: ClusterState) {
        let cluster = allowingForRoleChanges(cluster)
        self.cluster = cluster
        members = Dictionary(
            cluster.servers.map { ($0.name, $0) }, uniquingKeysWith: { one, _ in one })
        collector.keep(Set(cluster.servers.filter(\.state.isPresent).map(\.name)))
    }

    /// Replaces the policy, and decides immediately. Otherwise the new policy could launch or end
    /// servers without a decision that gives the reason.
    ///
    /// - Parameter answersWithin: the longest time that a call to its provisioner may take.
    package mutating func reload(_ policy: ScalingPolicy, answersWithin: Duration = .zero) {
        // Never shorter than before: calls of the former policy may still be running.
        settings.outcomeWithin = max(settings.outcomeWithin, answersWithin)
        // A reload of an unchanged file, as after the renewal of a certificate, is no edit.
        if policy != filePolicy, state.override != nil {
            (state.override, output.mustShare) = (nil, true)
        }
        filePolicy = policy
        use(state.override.flatMap { policy.choosing($0.policy) } ?? policy)
    }

    mutating func use(_ policy: ScalingPolicy) {
        engine.reload(settings.applied(to: policy))
        nextDecisionAt = min(nextDecisionAt, now)
    }

    package mutating func handleAuditResult(_ action: ScalerAction.ID, _ isWritten: Bool) {
        actions.handleAuditResult(action, isWritten, at: now, settings, &output)
    }

    package mutating func handleAnswer(to action: ScalerAction.ID, _ answer: ScalerAction.Answer) {
        actions.handleAnswer(to: action, answer, at: now, settings, &output)
    }

    /// Handles the answer to `.list`: all instances that the provisioner has, including those that
    /// no scaler launched. Reports servers that the cluster waits for although they have ended.
    package mutating func handleList(_ instances: [ListedInstance], request: UInt64) {
        guard inventory.store(instances, request: request, prefix: settings.namePrefix) else {
            output.counters.inputsIgnored += 1
            return
        }
        guard let missing = cluster?.missing else { return }
        let ended = inventory.findEnded(among: missing, serial: state.serial, at: now, settings)
        if !ended.isEmpty { output.effects.append(.ended(ended)) }
    }

    package mutating func handleListFailure(_ reason: String, request: UInt64) {
        if !inventory.fail(request, retryAt: now + settings.retryFirst) {
            output.counters.inputsIgnored += 1
        }
    }

    // MARK: Steps

    /// Does everything that is due, including the work for the inputs since the last call.
    package mutating func advance(to time: Moment) -> [ScalerEffect] {
        let gap = time - now
        now = time
        if gap < .zero {
            output.counters.clockSteps += 1
            clampTimesToNow()
        } else if gap > ScalerLimits.gapMax {
            output.counters.clockSteps += 1
            skip(gap)
        }
        applyOverride()
        updateLeadership()
        requestListIfDue()
        if isActing {
            raiseSerial()
            applyNewListing()
            actions.concludeVisible(of: state.instances, evidence, &output)
            updateInstances()
        }
        decide()
        if isActing {
            evaluateVersions()
            advanceRollout()
            reconcile()
            forgetFailedServers()
        }
        updateAlarms()
        share()
        defer { output.effects.removeAll() }
        return output.effects
    }

    private mutating func requestListIfDue() {
        // The majority may be missing because launched servers have ended; see `EndedServers`.
        let lacksMajority = cluster.map { !$0.seesMajority && !$0.missing.isEmpty } ?? false
        guard leadership.role != .watching || lacksMajority,
            inventory.isRequestDue(at: now, settings)
        else { return }
        output.effects.append(.list(request: inventory.request(at: now, settings)))
    }

    /// Evaluates the latest load reports. The active scaler decides on the number of servers; the
    /// others only train their forecast.
    private mutating func decide() {
        guard now >= nextDecisionAt, let cluster else { return }
        nextDecisionAt = now + settings.decideEvery
        let serving = cluster.servers.filter { $0.state == .ready }.map(\.name)
        collector.updateServing(serving, at: now)
        var metrics = collector.metrics(
            serving: serving, starting: startingCount, startTime: state.startTime, at: now,
            staleAfter: policy.guards.missing.staleAfter)
        collector.settle(
            &metrics, serving: serving, at: now, staleAfter: policy.guards.missing.staleAfter)
        // A scaler that may not act has launched no server. It reports what it would do if the
        // present servers were its own.
        if policy.mode == .act { (metrics.ready, metrics.external) = (readyCount, external) }
        let isRollingOut = state.rollouts.active != nil
        monitor.load.smooth(&metrics, isRollingOut: isRollingOut)
        measureVersions()
        if let minute = history.observe(metrics, at: now) { output.effects.append(.keep(minute)) }
        if isRollingOut, policy.mode == .act, let desired = desiredCount {
            metrics = RolloutLoadFilter.removing(surplus: readyCount - desired, from: metrics)
        }
        guard isActing else {
            engine.learn(metrics: metrics, at: now)
            return
        }
        let decision = engine.decide(metrics: metrics, at: now)
        output.counters.decisions += 1
        if decisions.add(decision, present: plannedCount, interval: settings.recordEvery) {
            output.effects.append(.record(decision))
        }
    }

    /// Keeps `serial` above the number of every known server, so that no name is used twice even if
    /// the state was lost.
    private mutating func raiseSerial() {
        let names =
            members.keys.map { InstanceID($0) }
            + (inventory.listing?.instances.keys.map { $0 } ?? [])
        let serials = names.compactMap { $0.serial(prefix: settings.namePrefix) }
        state.serial = max(state.serial, serials.max() ?? 0)
    }
}

extension ScalerSettings {
    fileprivate func applied(to policy: ScalingPolicy) -> ScalingPolicy {
        guard isDryRun, policy.mode == .act else { return policy }
        var policy = policy
        policy.mode = .dryRun
        return policy
    }
}
