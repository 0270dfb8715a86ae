package import Policy

/// The result of reading the policy file again.
package enum PolicyChange: Sendable {
    case loaded(ScalingPolicy)
    /// The reason, with line and column if known.
    case refused(String)
    /// The file was deleted.
    case gone
}
