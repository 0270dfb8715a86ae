internal import Core
internal import Game
internal import Link

/// The other ledgers as the servers report them, and the copying of their changes.
struct LedgerPeers {
    private struct Pull {
        let link: LinkID
        let until: Milliseconds
        /// Whether it began at a cursor that a loss of entries has reset since.
        var isOutdated = false
    }

    /// By the link of the server that reported them, in the order of the first reports.
    private var reports: [(link: LinkID, ledgers: [LedgerStatus])] = []
    private var pulls: [NodeID: Pull] = [:]
    /// Each peer's head when it last had nothing more for this ledger.
    private var copied: [NodeID: (identity: UInt64, head: UInt64)] = [:]
    /// Counts the unanswered pulls, so that the next one takes another server.
    private var timeouts = 0

    private static let pullTimeMax: Milliseconds = 3_000

    var hasReports: Bool { !reports.isEmpty }
    var deadline: Milliseconds? { pulls.values.map(\.until).min() }

    /// Each peer once, with the highest head that is reported, in the order of the nodes.
    var all: [LedgerStatus] {
        var newest: [NodeID: LedgerStatus] = [:]
        for status in reports.flatMap(\.ledgers)
        where status.head >= newest[status.node]?.head ?? 0 {
            newest[status.node] = status
        }
        return newest.values.sorted { $0.node < $1.node }
    }

    /// Whether the changes of each peer were copied to their end at least once.
    var hasCopiedAll: Bool { all.allSatisfy { !$0.isWorking || copied[$0.node] != nil } }

    mutating func report(_ ledgers: [LedgerStatus], on link: LinkID) {
        if let index = reports.firstIndex(where: { $0.link == link }) {
            reports[index].ledgers = ledgers
        } else {
            reports.append((link, ledgers))
        }
        forgetAbsent()
    }

    mutating func linkDown(_ link: LinkID) {
        reports.removeAll { $0.link == link }
        pulls = pulls.filter { $0.value.link != link }
        forgetAbsent()
    }

    /// A peer that returns is asked again: a former keeper waits for that before it retires.
    private mutating func forgetAbsent() {
        let present = Set(all.map(\.node))
        copied = copied.filter { present.contains($0.key) }
        pulls = pulls.filter { present.contains($0.key) }
    }

    /// Returns the peers to ask for their changes now, each with the link to use.
    mutating func startPulls(now: Milliseconds) -> [(LedgerStatus, LinkID)] {
        timeouts += pulls.values.count { $0.until <= now }
        pulls = pulls.filter { $0.value.until > now }
        var started: [(LedgerStatus, LinkID)] = []
        for peer in all where pulls[peer.node] == nil {
            if let copied = copied[peer.node], copied.identity == peer.identity,
                copied.head >= peer.head
            {
                continue
            }
            let routes = reports.filter { $0.ledgers.contains { $0.node == peer.node } }
            let link = routes[timeouts % routes.count].link
            pulls[peer.node] = Pull(link: link, until: now + Self.pullTimeMax)
            started.append((peer, link))
        }
        return started
    }

    /// - Parameter head: the peer's latest change, if it had nothing more.
    mutating func finishPull(of node: NodeID, identity: UInt64, head: UInt64?) {
        pulls[node] = nil
        if let head { copied[node] = (identity, head) }
    }

    /// Call this when entries were lost.
    mutating func outdatePulls() {
        copied = [:]
        for node in pulls.keys { pulls[node]?.isOutdated = true }
    }

    /// - Returns: whether the answer of this peer must not move its cursor.
    mutating func dropOutdatedPull(of node: NodeID) -> Bool {
        pulls[node]?.isOutdated == true && pulls.removeValue(forKey: node) != nil
    }

    /// Call this when copied changes may have been undone.
    mutating func startOver() { (pulls, copied) = ([:], [:]) }
}
