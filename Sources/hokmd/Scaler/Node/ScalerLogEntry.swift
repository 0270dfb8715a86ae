package import Core
package import Policy

/// An event that the scaler reports to the operator. `ScalerLog` has the texts.
package enum ScalerLogEntry: Equatable, Sendable {
    case decided(Decision)
    case actionStarted(ScalerAction)
    case actionEnded(ScalerAction, ScalerAction.Outcome, place: String)
    case rollout(RolloutStatus)
    case rolloutSkipped(version: String)
    case released(InstanceID)
    case forgotten(node: String)
    case alarm(ScalerAlarm, isRaised: Bool, text: String?)
    case policyLoaded(file: String, name: String)
    case policyRefused(file: String, reason: String)
    case listFailed(String)
    case saveFailed(String)
    case invalidState(from: NodeID)
    case stateTooLarge(bytes: Int)
}
