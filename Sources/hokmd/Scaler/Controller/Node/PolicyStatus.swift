package import Core
package import Policy

/// The current policy, and the result of the last attempt to reload its file.
package struct PolicyStatus: Equatable, Sendable {
    package struct Origin: Equatable, Sendable {
        package var node, file: String
    }

    package var policy: ScalingPolicy
    /// The path of the file, or the name of the built-in policy.
    package var source: String
    package var loadedAt: Moment
    /// The scaler and the path of the file that decides; nil unless a shell has set them.
    package var origin: Origin?
    /// Why the present content of the file is not used; nil if it is.
    package var refusal: String?
    /// How many versions of the file were accepted and refused since the start.
    package var loads = 1
    package var refusals = 0

    package init(_ policy: ScalingPolicy, source: String, loadedAt: Moment) {
        self.policy = policy
        self.source = source
        self.loadedAt = loadedAt
    }

    package mutating func apply(_ change: PolicyChange, at now: Moment) {
        switch change {
        case .loaded(let policy):
            self.policy = policy
            loadedAt = now
            refusal = nil
            loads += 1
        case .refused(let reason):
            refusal = reason
            refusals += 1
        case .gone:
            refusal = "\(source): the file was deleted; the previous policy stays in use"
            refusals += 1
        }
    }
}

/// The result of reading the policy file again.
package enum PolicyChange: Sendable {
    case loaded(ScalingPolicy)
    /// The reason, with line and column if known.
    case refused(String)
    /// The file was deleted.
    case gone
}
