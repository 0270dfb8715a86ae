internal import Core

/// Tracks which nodes have confirmed that they have the current view on disk.
///
/// Two cases could leave the cluster without a quorum. A view that only a leaving node knows is
/// lost with that node. A vote that is given to a dead node is lost too. So a leaving voter and a
/// new voter are both delayed until the remaining or new voters have confirmed the current view.
struct ViewConfirmations: Sendable {
    /// Whether a view removed this node from the voters, and this node can't be sure yet that a
    /// quorum of the new voters has that view.
    var areAwaited: Bool
    /// When this node, while it drains, must send the view again.
    var deadline = Instant.never
    /// No confirmation is requested before this time.
    private(set) var nextRequest = Instant.origin
    private var requestCount = 0
    private var confirmedAt: [NodeID: Instant] = [:]
    /// For each node whose confirmation matters: since when.
    private var neededSince: [NodeID: Instant] = [:]

    init(areAwaited: Bool) { self.areAwaited = areAwaited }

    mutating func recordConfirmation(by id: NodeID, now: Instant) { confirmedAt[id] = now }

    func hasConfirmed(_ id: NodeID) -> Bool { confirmedAt[id] != nil }

    /// Whether the node sent a confirmation after this method was first called for it, and not
    /// longer ago than `time`. Earlier confirmations prove nothing: the failure that made the
    /// node's vote necessary may have hit this node as well.
    mutating func hasConfirmedRecently(_ id: NodeID, within time: Duration, now: Instant) -> Bool {
        let since = neededSince[id] ?? now
        neededSince[id] = since
        guard let at = confirmedAt[id], at > since else { return false }
        guard at.advanced(by: time) < now else { return true }
        neededSince[id] = now
        return false
    }

    /// Returns false if it is too early for another request. The first answer may be delayed by a
    /// disk write only, so the first waits are short.
    mutating func startRequest(timing: ViewTiming, now: Instant) -> Bool {
        guard now >= nextRequest else { return false }
        nextRequest = now.advanced(by: timing.retryDelay(doublings: requestCount))
        requestCount += 1
        return true
    }
}
