package import Policy

/// Decides which servers to launch and which to end, so that as many run as the scaling policy asks
/// for.
///
/// Each call of `advance` does these steps:
/// 1. `updateLeadership` (`Leadership.swift`): checks whether this scaler is the active one.
/// 2. `observe` (`Ledger.swift`): updates the phase of each launched server, from what the cluster
///    and the provisioner's list show.
/// 3. `look` (`Deciding.swift`): passes the load to the policy, which returns the target number of
///    servers.
/// 4. `judgeVersions` (`Rollout.swift`): gives up a new version whose servers fail.
/// 5. `reconcile` (`Reconciling.swift`): launches servers up to the target, or drains and ends
///    those above it.
///
/// It does no I/O. The shell (`ScalerLoop`) passes it load reports, the state of the cluster and
/// the results of its actions. It calls `advance` after each of them and at `nextDeadline`, and
/// carries out the returned effects in their order.
///
/// Every scaler of the cluster runs one with the same reports, and one of them acts; see `Leadership`.
/// docs/decisions/scaler.md gives the reasons for its rules.
package struct ScalerMachine: Sendable {
    var settings: ScalerSettings
    var engine: PolicyEngine
    var collector = MetricCollector()
    package var history = History()
    var picture: ClusterState?
    /// The servers of `picture` by name.
    var members: [String: ClusterState.Server] = [:]
    /// The state from which another scaler continues. `state.engine` is updated only when the state
    /// is shared.
    var state: ScalerState
    var now: Moment
    var effects: [ScalerEffect] = []

    var leadership = Leadership.watching
    var actingSince: Moment?
    /// When a scaler with a lower id last shared its state, and whether any other scaler ever did.
    var lowerHeardAt: Moment?
    var heardOthers = false
    /// Until when this scaler still shares its state after it stopped acting.
    var handOverUntil: Moment?
    /// Whether the state has a change that the other scalers must receive immediately.
    var isDirty = false

    var works: [ScalerAction.ID: PendingAction] = [:]
    /// Number of calls that wait for an answer, by kind. Recounted in each turn.
    var underWay: [ScalerAction.Kind: Int] = [:]
    var auditFails = false
    /// Why the provisioner refused to launch.
    var refusals: [InstanceID: String] = [:]

    var listing: Listing?
    var isListNew = false
    var openList: OpenList?
    var listRequests: UInt64 = 0
    /// When the oldest unanswered request for a list was sent, or nil if the last one was answered.
    var silentSince: Moment?
    /// Number of instances in the last list whose names no scaler gave.
    var foreign = 0
    /// In how many consecutive lists each instance was missing.
    var absences: [InstanceID: Int] = [:]
    /// Instances that this scaler has seen in a list at least once.
    var everListed: Set<InstanceID> = []

    var endedServers = EndedServers()

    /// Reasons for the next launches: one for each instance that has to be replaced.
    var replacements: [String] = []
    /// The reason for launches and drains: the text of the last decision that changed the target.
    /// It stays until as many servers exist as that decision asked for.
    var lastReason = ""
    /// The weight that was last sent to each node; 1 if none was sent.
    var weights: [String: UInt32] = [:]

    var decisions: [Decision] = []
    var recordedAt: Moment?
    /// The last decision. `decisions` contains those that are kept for reports.
    var latestDecision: Decision?
    /// The reason of the last failed launch.
    var lastFailure = ""
    var alarms = AlarmRegister()
    var failedServers = FailedServers()
    var counters = ScalerCounters()
    var (nextDecisionAt, nextListAt, nextShareAt): (Moment, Moment, Moment)

    var policy: ScalingPolicy { engine.policy }

    package init(
        _ policy: ScalingPolicy, settings: ScalerSettings = ScalerSettings(), at now: Moment
    ) {
        self.settings = settings
        engine = PolicyEngine(settings.applied(to: policy))
        state = ScalerState(at: now, engine: engine.state)
        self.now = now
        (nextDecisionAt, nextListAt, nextShareAt) = (now, now, now)
    }

    /// The latest time for the next call of `advance`.
    package var nextDeadline: Moment { nextDecisionAt }

    // MARK: Inputs

    /// Teaches the forecast with the minutes that earlier runs stored, oldest first. Must be called
    /// before anything else.
    package mutating func learn(_ minutes: [MinuteRecord]) {
        for minute in minutes where minute.moment <= now {
            engine.learn(figures: minute.figures, at: minute.moment)
        }
    }

    /// Stores a node's load report, which arrives about once a second. Counters are totals since
    /// the node's start.
    ///
    /// - Parameter instance: a number that changes with each start of the node.
    package mutating func receive(
        _ values: [Metric: Double], from node: String, instance: UInt64 = 0, at moment: Moment
    ) {
        counters.figuresRefused += values.values.count { !($0.isFinite && $0 >= 0) }
        collector.receive(values, from: node, instance: instance, at: moment)
    }

    package mutating func note(_ cluster: ClusterState) {
        picture = cluster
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
        engine.reload(settings.applied(to: policy))
        nextDecisionAt = min(nextDecisionAt, now)
    }

    /// Does everything that is due, including the work for the inputs since the last call.
    package mutating func advance(to time: Moment) -> [ScalerEffect] {
        let gap = time - now
        now = time
        if gap < .zero {
            counters.clockSteps += 1
            forgetFuture()
        } else if gap > ScalerLimits.gapMax {
            counters.clockSteps += 1
            skip(gap)
        }
        updateLeadership()
        keepListing()
        if leadership == .acting {
            raiseSerial()
            absorbList()
            concludeVisible()
            observe()
        }
        look()
        if leadership == .acting {
            judgeVersions()
            reconcile()
            forgetFailedServers()
        }
        updateAlarms()
        share()
        defer { effects.removeAll() }
        return effects
    }

    /// Keeps `serial` above the number of every known server, so that no name is used twice even if
    /// the state was lost.
    private mutating func raiseSerial() {
        let names = members.keys.map { InstanceID($0) } + (listing?.instances.keys.map { $0 } ?? [])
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
