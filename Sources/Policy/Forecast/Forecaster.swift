/// Forecasts one metric.
///
/// It receives every sample, keeps a history of several weeks in minutes, and estimates two values:
/// the highest demand before an instance that is launched now is ready (out), and the highest
/// demand before an instance that is removed now could be replaced (in).
package struct Forecaster: Equatable, Sendable {
    private var history: MinuteHistory
    private var winters = HoltWinters()
    private var scaleOut: HorizonForecast
    private var scaleIn: HorizonForecast
    private var historyMinutesMin: Int64
    private var errorMax: Double
    /// The minute that is being recorded.
    private var open: Open?
    /// The demand before the players collapsed, while the collapse guard is active. The players
    /// will probably return, and the demand in between says nothing about other days.
    private var demandBeforeCollapse: Double?

    private struct Open: Equatable, Sendable {
        let minute: Int64
        var sum = 0.0
        var count = 0.0
        var last = 0.0
        var largest = 0.0

        mutating func add(_ value: Double) {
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

    init(_ predictive: Predictive) {
        history = MinuteHistory(minutes: Int(predictive.history.wholeMilliseconds / 60_000) + 30)
        scaleOut = HorizonForecast(
            minutes: 2, models: predictive.models, quantile: predictive.quantile)
        scaleIn = HorizonForecast(
            minutes: 15, models: predictive.models, quantile: predictive.quantileIn)
        historyMinutesMin = predictive.historyMin.wholeMilliseconds / 60_000
        errorMax = predictive.errorMax
    }

    /// Sets how far to look ahead, in seconds, for scale-out and scale-in. The values are rounded
    /// up to minutes.
    mutating func setHorizon(out outSeconds: Double, in inSeconds: Double) {
        scaleOut.setHorizon(minutes: Self.minutes(outSeconds))
        scaleIn.setHorizon(minutes: Self.minutes(inSeconds))
    }

    private static func minutes(_ seconds: Double) -> Int {
        Int(min(max((seconds / 60).rounded(.up), 1), 1440))
    }

    mutating func observe(_ value: Double, at moment: Moment, isCollapsed: Bool = false) {
        demandBeforeCollapse =
            isCollapsed ? demandBeforeCollapse ?? max(history.recentMost, open?.largest ?? 0) : nil
        let value = max(value, demandBeforeCollapse ?? 0)
        let minute = floorDivide(moment.milliseconds, 60_000)
        if let open, open.minute < minute { close(open) }
        // If the clock was set back, minutes that are already recorded do not change.
        if let last = history.last, minute <= last { return }
        var current = open ?? Open(minute: minute)
        // If the clock was set back within the current minute, the minute continues.
        current.add(value)
        open = current
    }

    private mutating func close(_ minute: Open) {
        if demandBeforeCollapse != nil {
            scaleOut.forgetPending()
            scaleIn.forgetPending()
        }
        let mean = minute.sum / minute.count
        history.append(mean, minute: minute.minute)
        winters.append(mean, minute: minute.minute)
        scaleOut.close(
            minute: minute.minute, level: minute.last, largest: minute.largest, history: history,
            winters: winters)
        scaleIn.close(
            minute: minute.minute, level: minute.last, largest: minute.largest, history: history,
            winters: winters)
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
        let load = max(level, demandBeforeCollapse ?? 0)
        let most = load * Self.factorMax + Self.growthMin
        let caution = max(0, 1 - Double(history.span) / Self.learningMinutes)
        let error = max(scaleOut.meanError, scaleIn.meanError)
        let unusableReason: Forecast.UnusableReason? =
            history.span < historyMinutesMin ? .shortHistory : error > errorMax ? .errors : nil
        return Forecast(
            level: level, demandOut: min(max(scaleOut.demand(from: load, caution), load), most),
            demandIn: min(max(scaleIn.demand(from: load, caution), load), most),
            modelOut: scaleOut.model,
            modelIn: scaleIn.model, error: error, unusableReason: unusableReason)
    }
}
