/// A desired number of instances with its reason.
package struct Proposal: Equatable, Sendable {
    package var source: Source
    package var desired: Int
    /// The measured value, and the threshold that it was compared with.
    package var value: Double?
    package var bound: Double?
    /// The metric of `value`, which gives its name and unit.
    var metric: Expression?

    package enum Source: Equatable, Sendable {
        case rule(name: String, condition: String)
        case target(metric: String)
        case buffer(of: String)
        case forecastOut, forecastIn
        case fixed
        /// A rule for more instances whose condition has not held for long enough.
        case notYet(rule: String)
        /// A rule for fewer instances whose condition does not hold, while that of another such
        /// rule does.
        case disagrees(rule: String)
        /// No rule calls for a change.
        case stay
    }
}
