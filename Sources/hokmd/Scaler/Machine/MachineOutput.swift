/// Collects the results of the steps of `ScalerMachine.advance`.
struct MachineOutput: Sendable {
    var effects: [ScalerEffect] = []
    /// Whether the state has a change that the other scalers must receive immediately.
    var mustShare = false
    /// Totals since the scaler started.
    var counters = ScalerCounters()
}
