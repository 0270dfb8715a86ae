internal import Calls
internal import Core
internal import JSON
internal import Link
internal import Monitoring
internal import Policy

/// What a scaler records about the cluster for operators: metrics, costs and events.
///
/// It only observes the `ScalerMachine`, so no decision depends on it, and the simulator does not
/// run it. It does no I/O: `RecordStore` carries out the writes that it returns.
struct ClusterRecords: Sendable {
    enum Write: Sendable {
        case minute(Int64, PeriodMetrics)
        /// Appends events. The timeline replaces the file if that would become too large.
        case events([TimelineEvent], of: Timeline)
        /// Replaces the files of days and events, which removes their expired lines.
        case daily(days: [JSONValue], Timeline)
        case versions(JSONValue)
    }

    var history = MetricHistory()
    var timeline = Timeline()
    var meter = MetricMeter()
    var deploys = DeployWatch()
    /// The earliest time that it may be; nil if the scaler's time is certain.
    var earliest: Moment?
    private var scalings = ScalingWatch()
    /// The rooms that were found lost with their servers since the last measurement.
    private var roomsFoundLost = 0
    private var open: (minute: Int64, metrics: PeriodMetrics)?
    /// What the policy has counted against the budget, as of the last measurement.
    private var budgetUse: (day: Int64, spent: Double) = (0, 0)
    /// The estimated cost of a minute from now until midnight; nil without comparable records.
    private var expectedMinuteCost: Double?

    /// Records what the machine has measured and done since the last call.
    mutating func observe(_ machine: ScalerMachine) -> [Write] {
        let now = machine.now
        var writes: [Write] = []
        scalings.observe(machine, in: &timeline)
        if let second = meter.measure(machine) {
            if open?.minute != now.minute {
                writes = beginMinute(at: now)
                if let ended = machine.means.latestMinute { history.demand.add(ended) }
            }
            open?.metrics.fold(second)
            budgetUse = (machine.engine.state.day, machine.engine.state.spent)
            history.demand.serverLimit = machine.planner.sizer.limit
            recordLostRooms(machine)
        }
        return writes + takeChanges(at: now)
    }

    private mutating func recordLostRooms(_ machine: ScalerMachine) {
        // Every scaler finds the loss. The others receive the event from this one.
        let lost = exchange(&roomsFoundLost, with: 0)
        guard lost > 0, let cluster = machine.cluster, cluster.firstScaler == cluster.own else {
            return
        }
        let text =
            lost == 1
            ? "1 room was lost with its servers" : "\(lost) rooms were lost with their servers"
        timeline.add(TimelineEvent(.failure, text, at: machine.now))
    }

    /// - Parameter rooms: the number of rooms in the last report of the event's node.
    mutating func receive(_ event: NodeEvent, rooms: Int?, at now: Moment) {
        // The sender's clock may be ahead.
        let time = min(Moment(milliseconds: event.milliseconds), now)
        guard time >= now - Timeline.keptFor else { return }
        if let event = TimelineEvent(event, rooms: rooms, at: time) { timeline.add(event) }
        guard event.kind == .started else { return }
        DeployWatch.started(event.node, version: event.fields["version"], at: time, in: &timeline)
    }

    mutating func add(_ sample: ClusterSample, at now: Moment) -> [Write] {
        meter.receive(sample.metrics)
        roomsFoundLost += sample.roomsFoundLost
        return sample.outage.map { add($0, at: now) } ?? []
    }

    /// Counts an outage on each of its days.
    private mutating func add(_ outage: Outage, at now: Moment) -> [Write] {
        var writes = open == nil ? beginMinute(at: now) : []
        let start = Moment(seconds: Int64(outage.start))
        let end = Moment(seconds: Int64(outage.start + outage.seconds))
        for day in start.day...end.day {
            let first = max(start, Moment(minute: day * DemandHistory.minutesPerDay))
            let midnight = Moment(minute: (day + 1) * DemandHistory.minutesPerDay)
            var metrics = PeriodMetrics()
            metrics.counts[.secondsDown] = Int((min(end, midnight) - first).inSeconds)
            if day < now.day {
                history.add(metrics, of: midnight.minute - 1, now: now.minute)
                writes += [
                    .minute(midnight.minute - 1, metrics),
                    .daily(days: history.lines(of: [day]), timeline),
                ]
            } else {
                metrics[.pauseMax] = outage.pauseSeconds
                open?.metrics.fold(metrics)
            }
        }
        return writes
    }

    /// Ends the present minute early, for a query on a copy or because the scaler stops.
    mutating func finish(at now: Moment) -> [Write] {
        endMinute(at: now) + takeChanges(at: now)
    }

    private mutating func takeChanges(at now: Moment) -> [Write] {
        let events = timeline.takeChanges(at: now)
        let writes: [Write] = events.isEmpty ? [] : [.events(events, of: timeline)]
        return writes + (deploys.takeChange().map { [.versions($0)] } ?? [])
    }

    private mutating func endMinute(at now: Moment) -> [Write] {
        guard let (minute, metrics) = open else { return [] }
        open = nil
        history.add(metrics, of: minute, now: max(now.minute, minute))
        history.include(spent: budgetUse.spent, on: budgetUse.day)
        return [.minute(minute, metrics)]
    }

    private mutating func beginMinute(at now: Moment) -> [Write] {
        let isNewDay = open.map { Moment(minute: $0.minute).day } != now.day
        var writes = endMinute(at: now)
        open = (now.minute, PeriodMetrics())
        let passed = now.minute - now.day * DemandHistory.minutesPerDay
        let left = DemandHistory.minutesPerDay - passed
        expectedMinuteCost = SeasonalEstimate(
            history.demand, now: now.minute, behind: max(passed, 60), ahead: left)?
            .costPerMinute(from: now.minute, count: left)
        if isNewDay {
            timeline.expire(at: min(now, earliest ?? now))
            let past = history.days.window(at: now.seconds).dropLast()
            writes.append(.daily(days: history.lines(of: past), timeline))
        }
        return writes
    }

    // MARK: Today

    /// The metrics that the active scaler sends to all nodes.
    func summary(of machine: ScalerMachine) -> ScalerMetrics {
        let policy = machine.policy
        let now = machine.now
        let latest = machine.means.latestSecond?.metrics ?? ClusterMetrics(ready: 0)
        var today = history.days.steps[now.day] ?? PeriodMetrics()
        if let open, Moment(minute: open.minute).day == now.day { today.fold(open.metrics) }
        var metrics = ScalerMetrics(seatsPerServer: Int(machine.seatsPerServer))
        let range = policy.limits.launched(beside: latest.external)
        let others = latest.external.count
        metrics.wanted = (machine.planner.decisions.latest?.target ?? latest.ready) + others
        metrics.min = range.lowerBound + others
        metrics.max = range.upperBound + others
        metrics.starting = machine.servers.starting
        metrics.booting = machine.instances.filter { $0.phase == .launching }.map {
            .init(name: $0.id.name, seconds: Int((now - $0.launchedAt).inSeconds))
        }
        metrics.lastError =
            machine.roster.inventory.failure ?? machine.roster.backoff.reason
            ?? machine.balancers.roster.backoff.reason
        metrics.balancersWanted = machine.balancers.wanted ?? 0
        metrics.shortSeconds = Int(meter.shortSeconds)
        metrics.today = today.counts
        metrics.override = machine.selection.override.map {
            ScalerMetrics.Override(
                policy: $0.policy, by: $0.by, since: $0.since.milliseconds,
                until: $0.until?.milliseconds)
        }
        metrics.steering = ScalerMetrics.Steering(
            mode: policy.mode.rawValue,
            fallback: machine.planner.decisions.latest?.fallback(in: policy).map {
                .init(policy: $0.name, reason: $0.reason)
            })
        metrics.steering.seatsReason = machine.planner.sizer.reason
        guard let cost = policy.cost else { return metrics }
        let spent = max(today[.cost] ?? 0, budgetUse.day == now.day ? budgetUse.spent : 0)
        let price = cost.blendedPrice / 60
        let expected = expectedMinuteCost ?? Double(latest.paid) * price
        let least = policy.mode == .act ? range.lowerBound : 0
        let most = policy.mode == .act ? range.upperBound : latest.paid
        let rate = min(max(expected, Double(least) * price), Double(most) * price)
        let left = Moment(minute: (now.day + 1) * DemandHistory.minutesPerDay) - now
        metrics.cost = ScalerMetrics.Cost(
            currency: cost.currency ?? "", today: spent,
            forecast: spent + rate * left.inSeconds / 60, budget: cost.budgetPerDay,
            revenuePerMatch: cost.revenuePerMatch)
        return metrics
    }
}
