/// The forecast models of one metric, with the history that they read.
///
/// Each model estimates the demand's change per minute in one or more ways. `HorizonForecast`
/// learns how much each of these slopes counts.
struct DemandModels: Equatable, Sendable {
    private(set) var history: MinuteHistory
    private(set) var recent = RecentDemand()
    private var winters = HoltWinters()
    private let terms: [Term]

    private enum Term: Equatable, Sendable {
        case trend(scale: Int)
        case holtWinters
        /// The slope on earlier days or weeks, up to some minutes after or before this time of day.
        /// `nil` stands for the forecast's horizon.
        case daily(minutes: Int64?)
        case weekly(minutes: Int64)
    }

    /// Seasons are read this many minutes ahead, which averages out their noise. They are also read
    /// as far back, which shows how much of the current trend is seasonal.
    private static let span: Int64 = 30

    init(_ models: [ForecastModel], historyMinutes: Int) {
        history = MinuteHistory(minutes: historyMinutes + Int(Self.span))
        terms = models.flatMap { model -> [Term] in
            switch model {
            case .persist: []
            case .trend: RecentDemand.lags.indices.map { .trend(scale: $0) }
            case .holtWinters: [.holtWinters]
            case .daily: [nil, Self.span, -Self.span].map { .daily(minutes: $0) }
            case .weekly: [Self.span, -Self.span].map { .weekly(minutes: $0) }
            }
        }
    }

    /// The model of each slope.
    var sources: [ForecastModel] {
        terms.map { term in
            switch term {
            case .trend: .trend
            case .holtWinters: .holtWinters
            case .daily: .daily
            case .weekly: .weekly
            }
        }
    }

    mutating func append(mean: Double, last: Double, minute: Int64, isContinuous: Bool) {
        history.append(mean, minute: minute)
        winters.append(mean, minute: minute)
        recent.append(mean: mean, last: last, isContinuous: isContinuous)
    }

    /// Returns the estimates for the time after `minute`, which must be the last appended one.
    func slopes(after minute: Int64, horizon: Int64) -> [Double] {
        let trends = recent.slopes
        return terms.map { term in
            switch term {
            case .trend(let scale): trends[scale]
            case .holtWinters:
                steepest(horizon) { winters.rise(from: minute, to: minute + $0) }
            case .daily(nil):
                steepest(horizon) { seasonalRise(1440, cycles: 7, from: minute, by: $0) }
            case .daily(let minutes?):
                seasonalRise(1440, cycles: 7, from: minute, by: minutes) / Double(minutes)
            case .weekly(let minutes):
                seasonalRise(10_080, cycles: 4, from: minute, by: minutes) / Double(minutes)
            }
        }
    }

    /// Returns the largest rise within the horizon, per minute. A long horizon is read at up to
    /// four points, because a peak may lie within it.
    private func steepest(_ horizon: Int64, rise: (Int64) -> Double) -> Double {
        let points = min(horizon / Self.span + 1, 4)
        let largest = (1...points).reduce(-Double.infinity) { max($0, rise(horizon * $1 / points)) }
        return largest / Double(horizon)
    }

    /// Returns the mean rise at the same time in the previous cycles. One more cycle without a rise
    /// is counted, because the mean of few cycles is mostly noise.
    private func seasonalRise(
        _ cycle: Int64, cycles: Int64, from minute: Int64, by minutes: Int64
    ) -> Double {
        var sum = 0.0
        var count = 1.0
        let level = recent.level
        for back in 0..<min(cycles, history.span / cycle) {
            let then = minute - cycle * (back + 1)
            guard let before = history.value(around: then),
                let after = history.value(around: then + minutes)
            else { continue }
            // A day with a higher demand also rises more, but at most twice as much.
            let ratio = before > RecentDemand.levelMin ? min(max(level / before, 0.5), 2) : 1
            sum += (after - before) * ratio
            count += 1
        }
        return sum / count
    }
}
