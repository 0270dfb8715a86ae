package import Policy

/// The state that a scaler needs to take over from another one. The active scaler shares it. The
/// others keep the newest, and so does the state directory.
package struct ScalerState: Equatable, Sendable {
    /// The number of this state, counted over all scalers that were ever active. The higher one is
    /// newer.
    package internal(set) var revision: UInt64 = 0
    package internal(set) var at: Moment
    /// The number of the last instance that was named.
    package internal(set) var serial: UInt64 = 0
    package internal(set) var engine: EngineState
    /// In the order of their names.
    package internal(set) var instances: [Instance] = []
    /// The times from launch to ready of the last starts, the newest last.
    package internal(set) var starts: [Duration] = []
    /// When a failed launch was last counted. Failures of instances that were launched before are
    /// not counted again.
    package internal(set) var failedAt: Moment?
    /// In the order in which they were first seen.
    package internal(set) var versions: [VersionRecord] = []

    package init(at: Moment, engine: EngineState) {
        self.at = at
        self.engine = engine
    }

    /// The 95th percentile of the measured start times; nil until there are enough.
    var startTime: Duration? {
        guard starts.count >= ScalerLimits.startsMin else { return nil }
        return starts.sorted()[(starts.count * 95 + 99) / 100 - 1]
    }
}

/// A version of hokmd that launched servers run, and whether it is trusted.
package struct VersionRecord: Equatable, Sendable {
    package enum Standing: String, CaseIterable, Sendable {
        /// Its watch time is not over.
        case watched
        /// It passed its watch time, or it is the first version ever seen.
        case trusted
        /// It was rolled back. It is not launched, and its servers are drained.
        case bad
    }

    package let version: String
    package internal(set) var standing: Standing
    /// When it got this standing. For a watched version, when it was first seen.
    package internal(set) var since: Moment
    /// When its first instance became ready.
    package internal(set) var readySince: Moment?
    /// The number of instances that became ready, and of those that did not.
    package internal(set) var successes = 0
    package internal(set) var failures = 0
    /// Since when its error rate has been above the limit.
    package internal(set) var erringSince: Moment?
    package internal(set) var reason = ""

    package init(version: String, standing: Standing, since: Moment) {
        self.version = version
        self.standing = standing
        self.since = since
    }
}
