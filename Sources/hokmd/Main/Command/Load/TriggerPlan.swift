import Policy

/// Calculates the load that triggers each rule of a scaling policy. It does no I/O.
struct TriggerPlan: Equatable {
    /// What the simulated players have to do.
    enum Load: Equatable {
        /// This many players play.
        case players(Int)
        /// Players create this many rooms a minute.
        case rooms(perMinute: Int)
        /// Players fill the servers, and this many more wait for a seat.
        case waiting(Int)
        /// Players are added until these metrics exceed the threshold. The number depends on the
        /// machine.
        case growing([Metric])
        /// Players play while servers are suspended now and then.
        case faults
        /// The test can't create this load, for the given reason.
        case other(String)
    }

    struct Step: Equatable {
        let rule: String
        let condition: Condition
        /// The values of `start` and `capacity` in the condition.
        let capacity: Capacity
        let hold: Duration
        /// How many instances the rule adds, or removes if negative.
        let change: Int
        let load: Load
    }

    /// The rules in the order of the test: first those that add servers, the smallest load first,
    /// then those that remove servers.
    let steps: [Step]

    /// The highest rate of new rooms that the test creates.
    private static let roomsPerMinuteMax = 6_000
    /// Metrics that follow directly from the number of players and the players per table.
    private static let byPlayers: Set<Metric> = [.players, .rooms, .connections]

    /// - Parameters:
    ///   - servers: the number of servers now.
    ///   - playersAtATable: simulated players at each table, without bots.
    ///   - most: the largest number of players.
    ///   - isOurs: whether the cluster exists only for this test, so that its servers may be
    ///     suspended.
    init(
        _ policy: ScalingPolicy, servers: Int, playersAtATable: Int, most: Int, isOurs: Bool = false
    ) {
        let steps = Self.rules(of: policy).map { rule in
            Step(
                rule: rule.name, condition: rule.condition, capacity: policy.capacity,
                hold: rule.hold,
                change: rule.change,
                load: Self.load(
                    for: rule, servers: max(1, servers),
                    capacity: policy.capacity,
                    playersAtATable: playersAtATable, most: most, isOurs: isOurs))
        }
        self.steps = steps.sorted { Self.rank($0) < Self.rank($1) }
    }

    /// The rules of the active policy, and the emergency rules of all policies.
    static func rules(of policy: ScalingPolicy) -> [Rule] {
        policy.policies.flatMap { named -> [Rule] in
            guard case .thresholds(let thresholds) = named.body else { return [] }
            return thresholds.rules.filter { named.name == policy.active || $0.ignoresCooldown }
        }
    }

    /// The file with a policy in force that has all these rules, preferably its own choice.
    static func policy(in file: ScalingPolicy, having names: [String]) -> ScalingPolicy {
        file.choices.compactMap(file.choosing).first {
            Set(names).isSubset(of: rules(of: $0).map(\.name))
        } ?? file
    }

    private static func rank(_ step: Step) -> Int {
        switch step.load {
        case .players(let count): step.change > 0 ? count : Int.max - 1
        case .rooms(let perMinute): 1 << 32 + perMinute
        case .faults: 1 << 40
        case .growing: 1 << 41
        case .waiting(let count): 1 << 42 + count
        case .other: Int.max
        }
    }

    private static func load(
        for rule: Rule, servers: Int, capacity: Capacity, playersAtATable: Int, most: Int,
        isOurs: Bool
    ) -> Load {
        let metrics = rule.condition.metrics
        func holds(players: Int = 0, roomsPerMinute: Int = 0, waiting: Int = 0) -> Bool {
            rule.condition.holds(
                for: .estimate(
                    players: players, playersAtATable: playersAtATable,
                    roomsPerMinute: roomsPerMinute, waiting: waiting, servers: servers),
                capacity: capacity) == true
        }
        if metrics.isSubset(of: byPlayers) {
            let counts = stride(from: 0, through: most, by: playersAtATable)
            return counts.first { holds(players: $0) }.map { .players($0) }
                ?? .other("not even \(most) players are enough; --most allows more")
        }
        if metrics == [.roomsCreated] {
            let rates = 0...roomsPerMinuteMax
            return rates.first { holds(roomsPerMinute: $0) }.map { .rooms(perMinute: $0) }
                ?? .other("not even \(roomsPerMinuteMax) rooms a minute are enough")
        }
        if metrics == [.queueLength] {
            return (0...most).first { holds(waiting: $0) }.map { .waiting($0) }
                ?? .other("not even \(most) waiting players are enough; --most allows more")
        }
        // A rule that removes servers applies when there are no players.
        guard rule.change > 0 else { return .players(0) }
        guard metrics.contains(.errors) else {
            return .growing(metrics.sorted { $0.rawValue < $1.rawValue })
        }
        guard isOurs else {
            return .other("errors need suspended servers, so they need a test cluster: --own")
        }
        return servers > 1 ? .faults : .other("errors need a second server: --servers 2")
    }
}

extension ClusterMetrics {
    /// The metrics that servers would report if this load were spread evenly.
    fileprivate static func estimate(
        players: Int, playersAtATable: Int, roomsPerMinute: Int, waiting: Int, servers: Int
    ) -> ClusterMetrics {
        var metrics = ClusterMetrics(ready: servers)
        func set(_ metric: Metric, _ total: Double) {
            metrics[metric] = .even(total / Double(servers), servers: servers)
        }
        set(.players, Double(players))
        set(.connections, Double(players))
        set(.rooms, Double(players / max(1, playersAtATable)))
        set(.queueLength, Double(waiting))
        set(.roomsCreated, Double(roomsPerMinute) / 60)
        return metrics
    }
}
