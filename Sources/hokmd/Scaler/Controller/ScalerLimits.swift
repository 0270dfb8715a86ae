/// The fixed limits and waiting times of the scaler, each with its reason. Operators set the others
/// in the policy file and in `ScalerSettings`.
package enum ScalerLimits {
    /// The most instances in the roster and in a shared state. It is twice the most that a policy's
    /// `max` may be, since other instances may be on their way out.
    static let instancesMax = 20_000
    /// The most bytes of a shared state. 200 instances take about 40 KiB.
    package static let stateBytesMax = 8 << 20
    /// The most decisions that a report contains.
    static let decisionsMax = 100
    /// How many starts the start time is computed from: at most, and at least.
    static let startsMax = 20
    static let startsMin = 3
    /// The most versions that are remembered. The oldest that no instance runs is dropped first.
    static let versionsMax = 16
    /// The most bytes of a provisioner's error message, since it goes into logs and into the shared
    /// state.
    static let reasonBytesMax = 300
    /// The most concurrent launches, and the most concurrent terminations: each may run a program
    /// that takes a while. The others wait, and the time in which a server has to become ready does
    /// not start yet.
    static let callsAtOnce = 16
    /// After this time a node has either received the request to drain or never will.
    static let drainOrderTimeMax = Duration.seconds(5)
    /// A server whose launch is taken back in this time has had no chance to join.
    static let earlyLaunchTime = Duration.seconds(10)
    /// A server whose process runs is known to the scaler within this time.
    static let joinTime = Duration.seconds(2)
    /// A server that ends so soon after it was ready may be in a crash loop.
    static let probation = Duration.seconds(120)
    /// A version is bad if this many of its servers did not become ready. A single failure may be
    /// chance.
    static let releaseFailures = 2
    /// A version's error rate is evaluated from this many requests a second, and has to stay above
    /// its limit for this time.
    static let releaseRequestsMin = 0.2
    static let releaseErrorsFor = Duration.seconds(30)
    /// `advance` is called once a second. If two calls are further apart, the process was suspended
    /// or the clock was changed.
    static let gapMax = Duration.seconds(10)
    /// A larger gap, in either direction, is a jump of the clock that the history must survive.
    static let clockJumpMin = Duration.seconds(3600)
    /// How long a failed and replaced server remains a member, and raises an alarm.
    static let failureShownFor = Duration.seconds(3600)
    /// How long a rollback raises an alarm, and launches use the former version.
    static let rollBackFor = Duration.seconds(3600)
}
