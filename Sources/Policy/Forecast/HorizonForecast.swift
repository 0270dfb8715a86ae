/// Forecasts the highest demand within a number of minutes, with several models, and tracks how
/// accurate each model is.
///
/// At the end of each minute, every model estimates by how much the highest demand of the next
/// minutes will exceed the current one. The error is known once those minutes are over. Errors are
/// stored divided by level^¾. This is a compromise between √level, which is right for independent
/// players at low traffic, and the level itself, which is right if all players act together.
struct HorizonForecast: Equatable, Sendable {
    private(set) var minutes: Int
    private let models: [ForecastModel]
    var quantile: Double
    /// The estimated rise of each model.
    private(set) var rises: [Double]
    private var errors: [ErrorHistogram]
    private var losses: [Double]
    /// The demand at the end of the last minute. Errors are scaled by it and not by the current
    /// demand, so that a higher demand always gives a higher forecast.
    private var level = 0.0
    /// The index of the most accurate model.
    private(set) var chosen = 0
    /// The estimates whose minutes are not over yet, with the demand at that time.
    private var pending: [Pending] = []
    private var pendingStart = 0

    private struct Pending: Equatable, Sendable {
        let minute: Int64
        let level: Double
        var largest: Double
        var rises: [Double]
    }

    /// The decay per minute. In the comparison of models, errors of a day ago count half.
    private static let lossDecay = 1 - 0.693_147_180_559_945 / 1440
    /// Another model is chosen only if its loss is lower than this fraction of the current model's,
    /// so that the choice does not change all the time.
    private static let advantage = 0.97
    /// Errors at a lower demand than this are scaled as if the demand had this value.
    private static let levelMin = 10.0

    init(minutes: Int, models: [ForecastModel], quantile: Double) {
        self.minutes = minutes
        self.models = models
        self.quantile = quantile
        rises = Array(repeating: 0, count: models.count)
        errors = Array(repeating: ErrorHistogram(), count: models.count)
        losses = Array(repeating: 0, count: models.count)
    }

    /// Changes how far to look ahead. Known errors are kept until new ones replace them.
    mutating func setHorizon(minutes: Int) {
        guard minutes != self.minutes else { return }
        self.minutes = minutes
        forgetPending()
    }

    /// Drops the estimates whose minutes are not over yet.
    mutating func forgetPending() {
        pending.removeAll(keepingCapacity: true)
        pendingStart = 0
    }

    var model: ForecastModel { models[chosen] }

    /// The mean absolute error of the chosen model, as a fraction of the level.
    var meanError: Double {
        let level = max(level, Self.levelMin)
        return errors[chosen].meanSize * Self.scale(level) / level
    }

    /// Returns the demand that is not exceeded in `quantile` of all cases.
    ///
    /// - Parameter caution: how much larger future errors may be than the known ones, as a
    ///   fraction.
    func demand(from present: Double, _ caution: Double) -> Double {
        let error = errors[chosen].quantile(quantile)
        return present + rises[chosen] + (error + abs(error) * caution) * Self.scale(level)
    }

    /// Handles the end of a minute: evaluates the earlier estimates and makes new ones.
    mutating func close(
        minute: Int64, level: Double, largest: Double, history: MinuteHistory, winters: HoltWinters
    ) {
        evaluate(minute: minute, largest: largest)
        self.level = level
        for index in models.indices {
            rises[index] = rise(models[index], minute: minute, level: level, history, winters)
        }
        pending.append(
            Pending(minute: minute, level: level, largest: 0, rises: rises))
    }

    private mutating func evaluate(minute: Int64, largest: Double) {
        for index in pendingStart..<pending.count {
            pending[index].largest = max(pending[index].largest, largest)
        }
        while pendingStart < pending.count,
            pending[pendingStart].minute + Int64(minutes) <= minute
        {
            learn(pending[pendingStart])
            pendingStart += 1
        }
        // Remove elements from the front in groups, because each removal moves the whole array.
        if pendingStart > 64 {
            pending.removeFirst(pendingStart)
            pendingStart = 0
        }
    }

    private mutating func learn(_ past: Pending) {
        let scale = Self.scale(past.level)
        for index in models.indices {
            let error = (past.largest - past.level - past.rises[index]) / scale
            // Pinball loss: an estimate that is too low costs q, and one that is too high costs 1 −
            // q.
            let miss = error - errors[index].quantile(quantile)
            let loss = miss > 0 ? quantile * miss : (quantile - 1) * miss
            losses[index] = losses[index] * Self.lossDecay + loss
            errors[index].add(error)
        }
        for index in models.indices where losses[index] < losses[chosen] * Self.advantage {
            chosen = index
        }
    }

    private static func scale(_ level: Double) -> Double {
        let root = max(level, levelMin).squareRoot()
        return root * root.squareRoot()
    }

    private func rise(
        _ model: ForecastModel, minute: Int64, level: Double, _ history: MinuteHistory,
        _ winters: HoltWinters
    ) -> Double {
        switch model {
        case .persist: return 0
        case .trend: return max(0, (history.slope ?? 0) * Double(minutes))
        case .holtWinters:
            return steps.reduce(0) { max($0, winters.rise(from: minute, to: minute + $1)) }
        case .daily: return seasonal(1440, cycles: 7, minute: minute, level: level, history)
        case .weekly: return seasonal(10_080, cycles: 4, minute: minute, level: level, history)
        }
    }

    /// The minutes at which a season is read. The seasonal curves are smooth, so a few are enough.
    private var steps: [Int64] {
        let steps = min(minutes, 4)
        return (1...steps).map { Int64(minutes * $0 / steps) }
    }

    /// Returns the mean rise at the same time in the previous cycles.
    private func seasonal(
        _ cycle: Int64, cycles: Int64, minute: Int64, level: Double, _ history: MinuteHistory
    ) -> Double {
        var largest = 0.0
        for step in steps {
            var (sum, count) = (0.0, 0.0)
            for back in 1...cycles {
                let then = minute - cycle * back
                guard let before = history.value(around: then),
                    let after = history.value(around: then + step)
                else { continue }
                // A day with a higher demand also rises more, but at most twice as much.
                let ratio = before > Self.levelMin ? min(max(level / before, 0.5), 2) : 1
                sum += (after - before) * ratio
                count += 1
            }
            if count > 0 { largest = max(largest, sum / count) }
        }
        return largest
    }
}
