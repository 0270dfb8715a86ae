package import Policy

/// The state of the scaler, for `/v1/scaling`, `hokmd status` and metrics.
package struct ScalerReport: Equatable, Sendable {
    package struct InstanceLine: Equatable, Sendable {
        package var id: InstanceID
        package var state: Instance.Phase
        /// Whether a member of this name was ever seen.
        package var hasJoined: Bool
        package var version: String?
        package var since: Moment
        package var rooms: Int?
        /// Why it is in this state.
        package var reason: String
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

    package var alarms: [ScalerAlarm] { raisedAlarms.map(\.alarm) }
}
