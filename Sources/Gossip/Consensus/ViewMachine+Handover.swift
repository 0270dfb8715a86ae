internal import Core

/// Tracks which nodes have confirmed that they have the current view on disk.
struct Holders: Sendable {
    private var said: [NodeID: Instant] = [:]
    /// For each node whose confirmation matters: since when.
    private var wanted: [NodeID: Instant] = [:]
    /// When the next request for a confirmation is due, and how many were sent.
    private(set) var deadline = Instant.origin
    private(set) var repeats = 0

    func contains(_ id: NodeID) -> Bool { said[id] != nil }

    /// Whether the node sent a confirmation after this method was first called for it, and not
    /// longer ago than `time`. Earlier confirmations prove nothing: the failure that made the
    /// node's vote necessary may have hit this node as well.
    mutating func answers(_ id: NodeID, within time: Duration, now: Instant) -> Bool {
        let since = wanted[id] ?? now
        wanted[id] = since
        guard let at = said[id], at > since else { return false }
        guard at.advanced(by: time) < now else { return true }
        wanted[id] = now
        return false
    }

    mutating func note(_ id: NodeID, now: Instant) { said[id] = now }

    /// Whether a request is due. If so, the next one is due after `wait`. The first answer may be
    /// delayed by a disk write only, so the caller keeps the first waits short.
    mutating func isDue(now: Instant, then wait: Duration) -> Bool {
        guard now >= deadline else { return false }
        deadline = now.advanced(by: wait)
        repeats += 1
        return true
    }
}

/// Hands the knowledge of a view to its voters.
///
/// Two cases could leave the cluster without a quorum. A view that only a leaving node knows is
/// lost with that node. A vote that is given to a dead node is lost too. So a leaving voter and a
/// new voter are both delayed until the remaining or new voters have confirmed the current view.
extension ViewMachine {
    /// Whether the next view may need this node. It does if the node is a voter, or if a view that
    /// removed its vote may not be known to enough of the other voters. The node should not leave
    /// before this is false.
    public var isNeeded: Bool { isVoter || isHandingOver }

    /// While this node is draining, sends the view that removed its vote to the voters of that
    /// view, until a quorum has it on disk.
    mutating func handOver(now: Instant) {
        handoverDeadline = .never
        guard isHandingOver, let view else { return }
        let heirs = view.voters.members.map(\.node).filter { !holders.contains($0) }
        guard !view.voters.isQuorum({ holders.contains($0.node) }) else {
            isHandingOver = false
            return
        }
        guard evidence.member(configuration.id)?.metadata.state == .draining else { return }
        askForHold(heirs, now: now)
        handoverDeadline = holders.deadline
    }

    /// Sends the current view to these nodes. Each of them replies once it has the view on disk.
    mutating func askForHold(_ ids: [NodeID], now: Instant) {
        guard let view, holders.isDue(now: now, then: doubt(holders.repeats + 8)) else { return }
        for id in ids where id != configuration.id { send(.chosen(view), to: id) }
    }

    /// The node that would become a voter by this plan, if it has not confirmed recently that it is
    /// running and has the current view.
    mutating func unprovenVoter(of plan: View, now: Instant) -> NodeID? {
        guard let view else { return nil }
        let newcomer = plan.voters.members.first { !view.voters.contains($0) }
        guard let newcomer, newcomer.node != configuration.id else { return nil }
        return holders.answers(newcomer.node, within: timing.silence, now: now)
            ? nil : newcomer.node
    }
}
