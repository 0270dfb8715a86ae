/// Limits the logins in the audit log. Browsers and scrapers open new connections all the time, and
/// an entry for each would push the actions out of the log.
struct LoginThrottle {
    /// How long further logins of an operator from the same address are not recorded.
    static let interval = Duration.seconds(600)
    /// How many senders are stored. The logins of further ones are always recorded.
    private static let sendersMax = 1_024

    private var recorded: [Requester: ContinuousClock.Instant] = [:]

    /// Whether this login is to be recorded.
    mutating func admit(_ requester: Requester, at now: ContinuousClock.Instant) -> Bool {
        if let last = recorded[requester], now - last < Self.interval { return false }
        recorded = recorded.filter { now - $0.value < Self.interval }
        if recorded.count < Self.sendersMax { recorded[requester] = now }
        return true
    }
}
