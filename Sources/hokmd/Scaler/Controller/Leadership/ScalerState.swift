package import Core
package import Policy

/// The state that a scaler needs to take over from another one. The active scaler shares it. The
/// others keep the newest, and so does the state directory.
package struct ScalerState: Equatable, Sendable {
    /// The number of this state, counted over all scalers that were ever active. The higher one is
    /// newer.
    package internal(set) var revision: UInt64 = 0
    package internal(set) var at: Moment
    /// The number of the last instance that was named.
    package internal(set) var serial: UInt64 = 0
    package internal(set) var engine: EngineState
    /// In the order of their names.
    package internal(set) var instances: [Instance] = []
    /// The times from launch to ready of the last starts, the newest last.
    package internal(set) var starts: [Duration] = []
    var backoff = LaunchBackoff()
    /// See `Shortage.since`.
    var shortSince: Moment?
    var capacity: [CapacityMeasurement] = []
    var versions = VersionHistory()
    var override: PolicyOverride?
    var rollouts = RolloutRecord()

    /// Converts the times of instances, versions and failed launches.
    mutating func mapTimes(_ map: (Moment) -> Moment) {
        for index in instances.indices { instances[index].mapTimes(map) }
        versions.mapTimes(map)
        if let since = rollouts.latest?.since { rollouts.latest?.since = map(since) }
        backoff.failedAt = backoff.failedAt.map(map)
        shortSince = shortSince.map(map)
    }

    /// Converts another scaler's state to this scaler's clock. The other clock may be wrong, and this
    /// scaler did not observe the time since `at`, so all times are shifted by the difference.
    func shifted(to now: Moment) -> ScalerState {
        let offset = now - at
        var state = self
        state.instances.sort { $0.id < $1.id }
        state.mapTimes { $0 + offset }
        state.engine.mapTimes { $0 + offset }
        state.at = now
        return state
    }
}
