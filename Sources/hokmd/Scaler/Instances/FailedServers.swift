import Policy

/// Remembers failed servers that the scaler launched and that the provisioner no longer has.
///
/// Their failure stays an alarm for a while, so that an operator sees it. Then the scaler removes
/// them from the cluster, since it never launches a server of the same name again.
struct FailedServers: Equatable, Sendable {
    private var seenSince: [String: Moment] = [:]

    /// - Returns: the servers to remove now. A server that remains a failed member is returned
    ///   again later.
    mutating func update(_ names: [String], at now: Moment) -> [String] {
        let before = seenSince
        seenSince = [:]
        for name in names { seenSince[name] = before[name] ?? now }
        let due = names.filter { now - (seenSince[$0] ?? now) >= ScalerLimits.failureShownFor }
            .sorted()
        for name in due { seenSince[name] = now }
        return due
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) { seenSince = seenSince.mapValues(map) }
}
