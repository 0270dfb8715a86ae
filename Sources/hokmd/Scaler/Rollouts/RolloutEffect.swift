package import Link

/// A task of a rollout, besides launches and drains.
package enum RolloutEffect: Equatable, Sendable {
    /// Reports a new phase, a pause or its end.
    case changed(RolloutStatus)
    /// Reports that a scaler that may not act would have started a rollout.
    case skipped(version: String)
    /// Sends a server its role. It is repeated until the server reports that role.
    case assign(ServerRole, to: InstanceID)
    /// Plays a synthetic match on a server. The caller MUST answer with `handleCheck`.
    case check(InstanceID)
}
