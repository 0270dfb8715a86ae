internal import Core
internal import Provisioners

/// Tracks the synthetic matches on the new servers of a blue-green release.
struct ServerChecks: Sendable {
    private var passed: Set<InstanceID> = []
    private var running: Set<InstanceID> = []
    private var failures: [InstanceID: Int] = [:]
    private var failedAt: Moment?
    /// Set when a server has failed all its attempts.
    private(set) var failure: String?

    /// Each check runs a gateway and four players in the scaler's process.
    private static let runningMax = 4
    /// A match can also fail because another server joins or leaves meanwhile.
    private static let attemptsMax = 3
    private static let retryAfter = Duration.seconds(2)

    func havePassed(_ servers: [InstanceID]) -> Bool { passed.isSuperset(of: servers) }

    /// - Returns: the servers on which the caller must start a match now.
    mutating func begin(among servers: [InstanceID], at now: Moment) -> [InstanceID] {
        if let failedAt, (failedAt..<failedAt + Self.retryAfter).contains(now) { return [] }
        let due = servers.filter { !passed.contains($0) && !running.contains($0) }
            .prefix(Self.runningMax - running.count)
        running.formUnion(due)
        return Array(due)
    }

    mutating func finish(_ server: InstanceID, failure reason: String?, at now: Moment) {
        guard running.remove(server) != nil else { return }
        guard let reason else {
            passed.insert(server)
            return
        }
        failedAt = now
        failures[server, default: 0] += 1
        if failures[server] == Self.attemptsMax {
            failure = "the synthetic match on \(server) failed: \(reason)"
        }
    }
}
