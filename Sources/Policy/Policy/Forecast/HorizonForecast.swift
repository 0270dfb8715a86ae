/// Forecasts the highest demand within a number of minutes, and tracks its own errors.
///
/// At the end of each minute, a weighted sum of the models estimates by how much the highest demand
/// of the next minutes will exceed the current one. Once those minutes are over, the result
/// corrects the weights and the distribution of errors. Both are stored in a unit that grows with
/// √(demand × minutes), as the noise of independent players does. They therefore stay valid when
/// the demand or the measured start time changes.
struct HorizonForecast: Equatable, Sendable {
    /// How far to look ahead. A change applies from the next estimate on.
    var minutes: Int
    var quantile: Double {
        didSet { margin = errors.quantile(quantile) }
    }
    private let sources: [ForecastModel]
    /// Its inputs are the rise of each source, and last a constant.
    private var regression: LeastSquares
    private var examples = 0.0
    private var errors = ErrorHistogram()
    /// The quantile of the errors.
    private var margin = 0.0
    /// The estimate at the end of the last minute. The margin is scaled by its demand and not by
    /// the current one, so that a higher demand always gives a higher forecast.
    private var latest: Estimate?
    /// The estimates whose minutes are not over yet.
    private var pending: [Estimate] = []
    /// The model that contributes most to the latest estimate.
    private(set) var model = ForecastModel.persist

    private struct Estimate: Equatable, Sendable {
        let lastMinute: Int64
        let level: Double
        /// The unit of `inputs` and `rise`.
        let unit: Double
        let volatility: Double
        let inputs: [Double]
        let rise: Double
        /// How far the weights were trained, 0…1. Errors of untrained weights count less.
        let maturity: Double
        var largest = 0.0
    }

    /// The horizon at which the unit is √demand. It puts typical errors near 1.
    private static let unitMinutes = 30.0
    /// With inputs near 1, the weights need about this many minutes to reach half their value.
    private static let penalty = 60.0
    /// The constant input. It is large, so that the penalty hardly affects it.
    private static let constant = 10.0
    /// An error above this multiple of the mean error moves the weights no further (Huber's loss).
    private static let outlier = 3.0
    /// The weights count as trained once they have seen a whole day.
    private static let trainingExamples = 1440.0

    init(minutes: Int, sources: [ForecastModel], quantile: Double) {
        self.minutes = minutes
        self.sources = sources
        self.quantile = quantile
        regression = LeastSquares(inputs: sources.count + 1, penalty: Self.penalty)
    }

    /// Drops the estimates whose minutes are not over yet.
    mutating func forgetPending() {
        pending.removeAll(keepingCapacity: true)
    }

    /// The mean rise or error that the models do not explain, as a fraction of the level.
    var meanError: Double {
        guard let latest else { return 0 }
        let unexplained = max(
            errors.meanSize, regression.coefficients[sources.count] * Self.constant)
        return unexplained * latest.unit / max(latest.level, RecentDemand.levelMin)
    }

    /// Returns the demand that is not exceeded in `quantile` of all cases.
    ///
    /// - Parameter caution: how much larger future errors may be than the known ones, as a
    ///   fraction.
    func demand(from present: Double, _ caution: Double) -> Double {
        guard let latest else { return present }
        let error = (margin + abs(margin) * caution) * latest.volatility
        return present + (latest.rise + error) * latest.unit
    }

    /// Handles the end of a minute: evaluates the earlier estimates and makes a new one.
    mutating func close(minute: Int64, largest: Double, models: DemandModels) {
        for index in pending.indices {
            pending[index].largest = max(pending[index].largest, largest)
            if pending[index].lastMinute <= minute { learn(pending[index]) }
        }
        pending.removeAll { $0.lastMinute <= minute }

        let level = models.recent.level
        let horizon = Double(minutes)
        let unit = RecentDemand.scatter(level) * (horizon / Self.unitMinutes).squareRoot()
        let slopes = models.slopes(after: minute, horizon: Int64(minutes))
        let inputs = slopes.map { $0 * horizon / unit } + [Self.constant]
        let estimate = Estimate(
            lastMinute: minute + Int64(minutes), level: level, unit: unit,
            volatility: models.recent.volatility, inputs: inputs,
            rise: regression.output(for: inputs),
            maturity: min((examples + 1) / Self.trainingExamples, 1))
        latest = estimate
        pending.append(estimate)
        model = strongestModel(inputs)
    }

    private mutating func learn(_ past: Estimate) {
        let rise = (past.largest - past.level) / past.unit
        let error = (rise - past.rise) / past.volatility
        let limit = Self.outlier * errors.meanSize
        let weight = limit > 0 && abs(error) > limit ? limit / abs(error) : 1
        regression.add(
            past.inputs, output: rise, weight: weight / (past.volatility * past.volatility))
        // An error counts once per player. Otherwise quiet nights would hide the errors of crowds.
        errors.add(error, count: max(past.level, RecentDemand.levelMin) * past.maturity)
        examples += 1
        margin = errors.quantile(quantile)
    }

    private func strongestModel(_ inputs: [Double]) -> ForecastModel {
        var strongest = ForecastModel.persist
        var largest = 0.0
        for index in sources.indices {
            let size = abs(inputs[index] * regression.coefficients[index])
            if size > largest {
                strongest = sources[index]
                largest = size
            }
        }
        return strongest
    }
}
