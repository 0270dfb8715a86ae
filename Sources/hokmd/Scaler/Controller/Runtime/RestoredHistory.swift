internal import Core
internal import Policy

/// The history that a scaler holds in memory, read anew from its files after the clock has jumped. What the scaler
/// had loaded or learned before the jump does not fit the new time.
struct RestoredHistory: Sendable {
    private(set) var forecasts: PolicyEngine
    private(set) var metrics = MetricHistory()

    /// Blocks on the disk.
    init(from store: RecordStore, policy: ScalingPolicy, at now: Moment) {
        forecasts = PolicyEngine(policy)
        let loaded = store.load(policy: policy, at: now) { day in
            for minute in day {
                forecasts.learn(metrics: minute.metrics, at: minute.moment)
            }
        }
        metrics = loaded.records.history
    }
}
