internal import Core
internal import Link

/// The time and the settings that all parts of `ScalerMachine` read, and the output that they write.
struct ScalerContext: Sendable {
    var settings: ScalerSettings
    var now: Moment
    var effects: [ScalerEffect] = []
    /// Whether the state has a change that the other scalers must receive immediately.
    var mustShare = false
    /// Totals since the scaler started.
    var counters = Counts()
}
