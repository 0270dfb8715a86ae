package import Core
internal import Policy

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
    package internal(set) var errorsHighSince: Moment?
    package internal(set) var reason = ""

    /// Decides whether a watched version is trusted or given up, and updates its standing.
    ///
    /// - Parameters:
    ///   - rate: the share of its requests that fail; nil if there are too few.
    ///   - usual: the same for the trusted versions.
    mutating func evaluate(
        errorRate rate: Double?, usual: Double?, by limits: Guards.Release, at now: Moment
    ) {
        if failures >= ScalerLimits.releaseFailures, failures > successes {
            return giveUp("\(failures) of its servers did not become ready", at: now)
        }
        guard let readySince else { return }
        if let rate, rate > limits.errorsMax, rate > 2 * (usual ?? 0) {
            let start = errorsHighSince ?? now
            errorsHighSince = start
            guard now - start >= ScalerLimits.releaseErrorsFor else { return }
            return giveUp("\(Int((min(rate, 1) * 100).rounded())) % of its requests fail", at: now)
        }
        if rate != nil { errorsHighSince = nil }
        if now - readySince >= limits.watch {
            standing = .trusted
            since = now
        }
    }

    private mutating func giveUp(_ reason: String, at now: Moment) {
        standing = .bad
        since = now
        self.reason = reason
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) {
        since = map(since)
        readySince = readySince.map(map)
        errorsHighSince = errorsHighSince.map(map)
    }
}
