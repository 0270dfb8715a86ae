internal import Backtest
internal import Core
internal import Policy

/// What each policy would have cost in the last seven days, from backtests on the scaler's history.
struct PolicyComparison: Sendable {
    struct Row: Sendable {
        var name: String
        var week: BacktestResult
        var monthShortMinutes: Double
        /// The fewest seats in each step of the week; nil where nothing was recorded.
        var seats: [Double?]
    }

    var computedAt: Moment
    var took = Duration.zero
    /// What was really spent in the week.
    var spent: Double
    var rows: [Row] = []

    static let policiesMax = 12
    /// Two days train the forecast before the week that counts.
    static let historyMin = 9 * DemandHistory.minutesPerDay
    static let stepMinutes: Int64 = 15
    private static let savingMin = 0.03

    var to: Moment { Moment(minute: computedAt.minute) }
    var from: Moment { Moment(minute: to.minute - DemandHistory.minutesPerWeek) }
    /// The time of the first value of `seats`.
    var start: Moment { Moment(minute: from.minute / Self.stepMinutes * Self.stepMinutes) }

    subscript(name: String) -> Row? { rows.first { $0.name == name } }

    /// By which share the backtest of a policy differs from what was spent.
    func deviation(of name: String) -> Double? {
        spent > 0 ? self[name].map { $0.week.cost / spent - 1 } : nil
    }

    /// The cheapest policy that saves enough without more shortage. There is none if the backtest
    /// does not reproduce the real cost.
    func suggestion(insteadOf name: String) -> String? {
        guard let present = self[name], let deviation = deviation(of: name),
            abs(deviation) <= PoliciesReport.deviationMax
        else { return nil }
        return rows.filter {
            $0.week.cost <= present.week.cost * (1 - Self.savingMin)
                && $0.week.minutesShort <= present.week.minutesShort
                && $0.monthShortMinutes <= present.monthShortMinutes
        }.min { $0.week.cost < $1.week.cost }?.name
    }
}

extension PolicyComparison {
    /// Runs the backtests, which takes seconds. The active policy is the first.
    ///
    /// - Parameters:
    ///   - startTime: the measured time from launch to ready.
    ///   - step: the time between two decisions.
    ///   - proceeds: called often. Once it returns false, the remaining policies are left out.
    init(
        _ policy: ScalingPolicy, history: DemandHistory, startTime: Duration?, at now: Moment,
        step: Duration = .seconds(15), while proceeds: () -> Bool
    ) {
        self.init(computedAt: now, spent: 0)
        spent = history.spent(from: from, to: to)
        guard let trace = history.trace(before: to), trace.end > from else { return }
        for choice in policy.choices.prefix(Self.policiesMax).compactMap(policy.choosing) {
            var backtest = Backtest(
                policy: choice, startTime: choice.capacity.startTime ?? startTime)
            history.prepare(&backtest)
            backtest.step = step
            backtest.warmUp = from - trace.start
            guard let row = run(backtest, on: trace, while: proceeds) else { return }
            rows.append(row)
        }
    }

    private func run(_ backtest: Backtest, on trace: Trace, while proceeds: () -> Bool) -> Row? {
        let first = start.minute
        let monthStart = to - .seconds(28 * 86_400)
        var seats = [Double?](
            repeating: nil, count: Int((to.minute - first) / Self.stepMinutes) + 1)
        var shortTicks = 0.0
        let week = backtest.run(trace, while: proceeds) { tick in
            let time = tick.decision.time
            guard tick.isRecorded else { return }
            if tick.isShort, time >= monthStart { shortTicks += 1 }
            guard time.minute >= first else { return }
            let index = Int((time.minute - first) / Self.stepMinutes)
            seats[index] = min(seats[index] ?? tick.capacity, tick.capacity)
        }
        guard proceeds() else { return nil }
        return Row(
            name: backtest.policy.active, week: week,
            monthShortMinutes: shortTicks * backtest.step.inSeconds / 60, seats: seats)
    }
}
