/// A step of the decision that changed the desired number of instances.
package struct Limitation: Equatable, Sendable {
    package enum Step: String, CaseIterable, Sendable {
        case missingMetrics = "missing figures hold scale-in"
        case collapse = "collapse guard holds scale-in"
        case flap = "flap guard holds scale-in"
        case failedAction = "failed launches back off"
        case hold = "hold"
        case cooldown = "cooldown"
        case maxUp, maxDown, min, max
        case budget
        case mode
    }

    package var step: Step
    package var from: Int
    package var to: Int
    /// When the step stops applying, if known.
    package var until: Moment?
}
