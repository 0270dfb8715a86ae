package import Core
package import Policy

/// The state that a scaler needs to take over from another one. The active scaler shares it. The other scalers keep
/// the newest version, which is also saved in the state directory.
package struct ScalerState: Equatable, Sendable {
    /// The number of this state, counted over all scalers that were ever active. The higher one is
    /// newer.
    package internal(set) var revision: UInt64 = 0
    /// See `ScalerSettings.clusterID`.
    var clusterID: UInt64?
    package internal(set) var at: Moment
    /// The number of the last instance that was named.
    package internal(set) var serial: UInt64 = 0
    package internal(set) var engine: EngineState
    /// In the order of their names.
    package internal(set) var instances: [Instance] = []
    /// The times from launch to ready of the last starts, the newest last.
    package internal(set) var starts: [Duration] = []
    var backoff = LaunchBackoff()
    var abandoned = AbandonedLaunches()
    /// See `Shortage.since`.
    var shortSince: Moment?
    /// See `AddressHealth.dead`.
    var deadHosts: Set<String> = []
    var caches = ResolverCaches()
    var capacity: [CapacityMeasurement] = []
    var versions = VersionHistory()
    var override: PolicyOverride?
    var rollouts = RolloutRecord()
    /// The state of the `BalancerFleet`, if it has one. It is an array because a struct can't contain itself.
    var balancers: [ScalerState] = []

    mutating func store(_ roster: Roster, _ planner: Planner, _ shortage: Shortage) {
        instances = roster.instances
        serial = roster.serial
        backoff = roster.backoff
        abandoned = roster.abandoned
        versions = roster.versions
        starts = planner.starts
        capacity = planner.sizer.learner.measurements
        shortSince = shortage.since
    }

    /// Launches fail while a machine shuts down, and operators restart after a repair. So no launch from before a
    /// restart delays the next one. The counts stay, so a crash loop that goes on is slowed again at once.
    mutating func dropBackoff() {
        backoff.wait = .zero
        backoff.failedAt = at
        for index in balancers.indices { balancers[index].dropBackoff() }
    }

    /// Converts the times of instances, versions and failed launches.
    mutating func mapTimes(_ map: (Moment) -> Moment) {
        for index in instances.indices { instances[index].mapTimes(map) }
        versions.mapTimes(map)
        if let since = rollouts.latest?.since { rollouts.latest?.since = map(since) }
        backoff.failedAt = backoff.failedAt.map(map)
        shortSince = shortSince.map(map)
        caches.mapTimes(map)
        for index in balancers.indices { balancers[index].mapTimes(map) }
    }

    /// Converts another scaler's state to this scaler's clock. The other clock may be wrong, and this
    /// scaler did not observe the time since `at`, so all times are shifted by the difference.
    func shifted(to now: Moment) -> ScalerState {
        let offset = now - at
        var state = self
        state.instances.sort { $0.id < $1.id }
        state.mapTimes { $0 + offset }
        state.engine.mapTimes { $0 + offset }
        state.balancers = balancers.map { $0.shifted(to: now) }
        state.at = now
        return state
    }
}
