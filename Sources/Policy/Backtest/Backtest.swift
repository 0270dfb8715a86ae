/// Replays a recorded load against a policy and measures how well the policy would have scaled.
package struct Backtest: Sendable {
    package var policy: ScalingPolicy
    /// The time between two decisions.
    package var step = Duration.seconds(15)
    package var startTime: Duration
    /// The seed for the random arrivals and departures of players, which samples every few minutes
    /// do not show. `nil` leaves the trace unchanged.
    package var noiseSeed: UInt64? = 1
    /// The time at the start that is not counted, while the forecast learns.
    package var warmUp = Duration.zero
    /// The CPU use of a full server. It is below the thresholds of typical emergency rules, because
    /// a server that is as full as allowed is no emergency.
    package var fullCPU = 0.85
    private let memory = 0.4
    /// An action in the opposite direction counts as a change of direction only within this time.
    /// After a longer time, it follows the daily pattern.
    package static let reversalWithin = Duration.seconds(1800)

    package init(policy: ScalingPolicy, startTime: Duration? = nil) {
        self.policy = policy
        self.startTime = startTime ?? policy.capacity.startTime(learned: nil)
        self.policy.capacity.startTime = self.startTime
        // The decisions must be carried out, whatever mode the file sets.
        self.policy.mode = .act
    }

    package func run(_ trace: Trace, record: ((BacktestTick) -> Void)? = nil) -> BacktestResult {
        var load = trace.values(each: step)
        if let noiseSeed {
            var noise = SessionNoise(step: step, seed: noiseSeed)
            for tick in load.indices { load[tick] = noise.players(mean: load[tick]) }
        }
        let capacity = policy.capacity.playersPerInstance
        let optimum = OptimalSchedule.instances(
            load: load, capacity: capacity, limits: policy.limits,
            startTicks: Int(startTime.wholeMilliseconds / step.wholeMilliseconds))
        var engine = PolicyEngine(policy)
        var servers = Servers(ready: optimum[0])
        var result = BacktestResult(
            step: step, pricePerInstanceHour: policy.cost?.blendedPrice ?? 0)
        let stepMilliseconds = step.wholeMilliseconds
        let counted = trace.start + warmUp
        for tick in load.indices {
            let now = Moment(
                milliseconds: trace.start.milliseconds + Int64(tick) * stepMilliseconds)
            servers.advance(to: now)
            let metrics = metrics(load[tick], servers: servers)
            let decision = engine.decide(metrics: metrics, at: now)
            if now >= counted {
                result.count(
                    decision, isShort: load[tick] > Double(servers.ready) * capacity,
                    paid: servers.count, optimum: optimum[tick])
            }
            servers.change(by: decision.missing, readyAt: now + startTime)
            record?(
                BacktestTick(
                    decision: decision, load: load[tick],
                    capacity: Double(servers.ready) * capacity,
                    optimum: Double(optimum[tick]) * capacity))
        }
        return result
    }

    private func metrics(_ load: Double, servers: Servers) -> ClusterMetrics {
        var metrics = ClusterMetrics(ready: servers.ready, starting: servers.count - servers.ready)
        guard servers.ready > 0 else { return metrics }
        let share = load / Double(servers.ready)
        let cpu = min(share / policy.capacity.playersPerInstance * fullCPU, 1)
        metrics[.players] = .even(share, servers: servers.ready)
        metrics[.players].sum = load
        metrics[.cpu] = .even(cpu, servers: servers.ready)
        metrics[.memory] = .even(memory, servers: servers.ready)
        // Four players per room, and half an hour per room.
        metrics[.rooms] = .even(share / 4, servers: servers.ready)
        metrics[.roomsCreated] = .even(share / 4 / 1800, servers: servers.ready)
        for metric in [Metric.errors, .requests, .queueLength] {
            metrics[metric] = .even(0, servers: servers.ready)
        }
        return metrics
    }
}

/// The values of one step, for the plot.
package struct BacktestTick: Sendable {
    package let decision: Decision
    package let load: Double
    /// The number of players for whom there was capacity.
    package let capacity: Double
    package let optimum: Double
}

/// The simulated instances of a backtest.
private struct Servers {
    var ready: Int
    /// When the starting instances will be ready, in ascending order.
    private var starting: [Moment] = []

    init(ready: Int) { self.ready = ready }

    var count: Int { ready + starting.count }

    mutating func advance(to now: Moment) {
        while let first = starting.first, first <= now {
            starting.removeFirst()
            ready += 1
        }
    }

    mutating func change(by difference: Int, readyAt: Moment) {
        if difference > 0 {
            starting += Array(repeating: readyAt, count: difference)
        } else if difference < 0 {
            let cancelled = min(-difference, starting.count)
            starting.removeLast(cancelled)
            ready = max(ready + difference + cancelled, 0)
        }
    }
}
