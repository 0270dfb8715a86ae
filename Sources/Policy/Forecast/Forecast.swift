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
