package import Core
package import Policy

/// The policy in force, and the result of the last edit of this machine's policy file.
package struct PolicyStatus: Equatable, Sendable {
    package var policy: ScalingPolicy
    /// The path of the file, or the name of the built-in policy.
    package var source: String
    package var loadedAt: Moment
    /// See `ScalerConfiguration`.
    package var author: String?
    package var refusal: String?
    /// How many policies were put in force and refused since the start.
    package var loads = 1
    package var refusals = 0

    package init(_ policy: ScalingPolicy, source: String, loadedAt: Moment) {
        self.policy = policy
        self.source = source
        self.loadedAt = loadedAt
    }
}
