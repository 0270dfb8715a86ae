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
    /// When a failed launch was last counted. Failures of instances that were launched before are
    /// not counted again.
    package internal(set) var failedAt: Moment?
    var versions = VersionHistory()
    var override: PolicyOverride?
    var rollouts = RolloutRecord()

    package init(at: Moment, engine: EngineState) {
        self.at = at
        self.engine = engine
    }

    /// Converts the times of instances, versions and failed launches.
    mutating func mapTimes(_ map: (Moment) -> Moment) {
        for index in instances.indices { instances[index].mapTimes(map) }
        versions.mapTimes(map)
        if let since = rollouts.latest?.since { rollouts.latest?.since = map(since) }
        failedAt = failedAt.map(map)
    }

    /// The 95th percentile of the measured start times; nil until there are enough. A start that
    /// is slower than the policy assumes counts at once, so that the next server is not late.
    var startTime: Duration? {
        guard starts.count >= ScalerLimits.startsMin else {
            return starts.filter { $0 > Capacity.unlearnedStartTime }.max()
        }
        return starts.sorted()[(starts.count * 95 + 99) / 100 - 1]
    }
}
