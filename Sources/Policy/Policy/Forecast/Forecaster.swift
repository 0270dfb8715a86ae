internal import Core

/// Forecasts one metric.
///
/// It receives every sample, keeps a history of several weeks in minutes, and estimates two values:
/// the highest demand before an instance that is launched now is ready (out), and the highest
/// demand before an instance that is removed now could be replaced (in).
package struct Forecaster: Equatable, Sendable {
    private var models: DemandModels
    private var outage = OutageTracker()
    private var scaleOut: HorizonForecast
    private var scaleIn: HorizonForecast
    private var historyMinutesMin: Int64
    private var errorMax: Double
    /// The minute that is being recorded.
    private var open: Open?
    /// The last minute that was recorded as measured, without a held demand.
    private var lastMeasured: Int64?

    private struct Open: Equatable, Sendable {
        let minute: Int64
        var sum = 0.0
        var count = 0.0
        var last = 0.0
        var largest = 0.0
        /// The last value without the held demand.
        var measured = 0.0
        var isHeld = false

        mutating func add(_ measured: Double, held: Double?) {
            let value = max(measured, held ?? 0)
            self.measured = measured
            isHeld = isHeld || held != nil
            sum += value
            count += 1
            last = value
            largest = max(largest, value)
        }
    }

    /// The upper limit of a forecast, as a multiple of the current demand plus a constant. A metric
    /// without a daily pattern has errors of every size, which must not lead to idle instances.
    private static let factorMax = 1.6
    private static let growthMin = 60.0
    /// The number of minutes after which errors are trusted. At first they are assumed to be twice
    /// as large, and the extra part shrinks over one day.
    private static let learningMinutes = 1440.0
    /// If samples are more minutes apart than this, their difference is not a sudden change.
    private static let gapMinutes: Int64 = 10

    init(_ predictive: Predictive) {
        models = DemandModels(
            predictive.models, historyMinutes: Int(predictive.history.wholeMilliseconds / 60_000))
        scaleOut = HorizonForecast(
            minutes: 2, sources: models.sources, quantile: predictive.quantile)
        scaleIn = HorizonForecast(
            minutes: 15, sources: models.sources, quantile: predictive.quantileIn)
        historyMinutesMin = predictive.historyMin.wholeMilliseconds / 60_000
        errorMax = predictive.errorMax
    }

    /// Sets how far to look ahead, in seconds, for scale-out and scale-in. The values are rounded
    /// up to minutes.
    mutating func setHorizon(out outSeconds: Double, in inSeconds: Double) {
        scaleOut.minutes = Self.minutes(outSeconds)
        scaleIn.minutes = Self.minutes(inSeconds)
    }

    private static func minutes(_ seconds: Double) -> Int {
        Int(min(max((seconds / 60).rounded(.up), 1), 1440))
    }

    /// - Parameters:
    ///   - isCollapsed: whether the collapse guard is active.
    ///   - holdTime: how long that guard prevents scale-in; `nil` if the policy has no such guard.
    mutating func observe(
        _ value: Double, at moment: Moment, isCollapsed: Bool = false, holdTime: Duration? = nil
    ) {
        let minute = floorDivide(moment.milliseconds, 60_000)
        if let open, open.minute < minute {
            close(open)
            if minute - open.minute > Self.gapMinutes { outage.forgetLevels() }
        }
        outage.observe(value, at: moment, isCollapsed: isCollapsed, holdTime: holdTime)
        // If the clock was set back, minutes that are already recorded do not change.
        if let last = models.history.last, minute <= last { return }
        var current = open ?? Open(minute: minute)
        // If the clock was set back within the current minute, the minute continues.
        current.add(value, held: outage.heldDemand)
        open = current
    }

    private mutating func close(_ ended: Open) {
        let minute = ended.minute
        // The demand during an outage is no example for other days.
        let isContinuous = !ended.isHeld && lastMeasured == models.history.last
        if !isContinuous {
            scaleOut.forgetPending()
            scaleIn.forgetPending()
        }
        let followsGap = minute - (models.history.last ?? minute) > Self.gapMinutes
        if !ended.isHeld { lastMeasured = minute }
        models.append(
            mean: ended.sum / ended.count, last: ended.last, minute: minute,
            isContinuous: isContinuous && !followsGap)
        outage.close(
            level: ended.measured, yesterday: models.history.value(around: minute - 1440),
            recent: models.recent)
        scaleOut.close(minute: minute, largest: ended.largest, models: models)
        scaleIn.close(minute: minute, largest: ended.largest, models: models)
        open = nil
    }

    /// Uses the changed settings for the quantiles and for when the forecast is used.
    mutating func adopt(_ predictive: Predictive) {
        scaleOut.quantile = predictive.quantile
        scaleIn.quantile = predictive.quantileIn
        historyMinutesMin = predictive.historyMin.wholeMilliseconds / 60_000
        errorMax = predictive.errorMax
    }

    /// Returns the forecast for the current value of the metric.
    func forecast(from level: Double) -> Forecast {
        let load = max(level, outage.heldDemand ?? 0)
        let most = load * Self.factorMax + Self.growthMin
        let caution = max(0, 1 - Double(models.history.span) / Self.learningMinutes)
        let error = max(scaleOut.meanError, scaleIn.meanError)
        let unusableReason: Forecast.UnusableReason? =
            models.history.span < historyMinutesMin
            ? .shortHistory : error > errorMax ? .errors : nil
        // Surges are too rare for the weights to learn them, so a surge is assumed to continue.
        let surge = models.recent.surge * Double(scaleOut.minutes)
        let expected = min(scaleOut.demand(from: load, caution) + surge, most)
        return Forecast(
            level: level,
            demandOut: max(expected, outage.demand(from: load, after: scaleOut.minutes)),
            demandIn: min(max(scaleIn.demand(from: load, caution), load), most),
            modelOut: scaleOut.model,
            modelIn: scaleIn.model, error: error, unusableReason: unusableReason)
    }
}

/// The result of a forecaster, stored as part of the decision that uses it.
package struct Forecast: Equatable, Sendable {
    package enum UnusableReason: String, Sendable {
        case shortHistory = "too little history"
        case errors = "its own errors are too large"
    }

    package var level: Double
    package var demandOut: Double
    package var demandIn: Double
    package var modelOut: ForecastModel
    package var modelIn: ForecastModel
    /// The mean absolute error, as a fraction of the level.
    package var error: Double
    /// Why the forecast must not be used; `nil` if it can be.
    package var unusableReason: UnusableReason?
}
