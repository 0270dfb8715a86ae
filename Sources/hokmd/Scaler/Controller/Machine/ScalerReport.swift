package import Core
package import Monitoring
package import Policy
package import Provisioners

/// The state of the scaler, for `/v1/scaling`, `hokmd status` and metrics.
package struct ScalerReport: Equatable, Sendable {
    package struct InstanceLine: Equatable, Sendable {
        package var id: InstanceID
        package var state: Instance.Phase
        /// Whether a member of this name was ever seen.
        package var hasJoined: Bool
        package var since: Moment
    }

    /// Whether this node's scaler acts.
    package var isActing: Bool
    /// The node with the active scaler, as this one sees it; nil if there is none.
    package var acting: String?
    package var mode: ScalingPolicy.Mode
    /// The wanted number of servers; nil before the first decision.
    package var target: Int?
    package var instances: [InstanceLine]
    /// The newest last.
    package var decisions: [Decision]
    package var raisedAlarms: [RaisedAlarm]
    package var counters: ScalerCounters
    /// The running rollout, or else the last one.
    package var rollout: RolloutStatus?

    package var alarms: [AlarmKind] { raisedAlarms.map(\.alarm) }
}

/// Counts of events since the scaler started. Each is a metric.
package struct ScalerCounters: Equatable, Sendable {
    package var decisions = 0
    package var launches = 0
    package var launchesFailed = 0
    package var drains = 0
    package var terminations = 0
    package var replaced = 0
    package var rollBacks = 0
    package var rolloutsStarted = 0
    package var rolloutsCompleted = 0
    package var rolloutsRolledBack = 0
    /// How often this scaler became the active one.
    package var takeOvers = 0
    /// Instances that the provisioner listed and the roster lacked.
    package var orphans = 0
    /// Inputs that were ignored: an answer to an action or a request that is no longer open.
    package var inputsIgnored = 0
    /// Load values that were refused because they were negative or not finite.
    package var valuesRefused = 0
    /// States of other scalers that were older than this scaler's own.
    package var statesIgnored = 0
    /// How often the clock was changed or the process was suspended.
    package var clockSteps = 0
}
