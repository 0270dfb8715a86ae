internal import Core
internal import Game
internal import Link
internal import RoomMessages

/// Tracks which revisions of one room its successors hold.
///
/// The owner sends one copy at a time to a successor; later changes go with the next copy. A
/// revision is *committed* when every successor holds it, and only then is it shown to players.
struct RoomReplication {
    /// A revision that was sent, with the exact bytes: the next copy is compressed against them.
    struct SentCopy {
        let revision: UInt64
        let record: [UInt8]
    }

    private struct Successor {
        let server: ServerInstance
        var acknowledged: SentCopy?
        var unacknowledged: SentCopy?
        /// After a refusal, the owner sends no copy before this time.
        var notBefore = Instant.longAgo
        var isConnected: Bool

        var retryAt: Instant? {
            notBefore > .longAgo && isConnected && unacknowledged == nil ? notBefore : nil
        }

        func needsCopy(of revision: UInt64, now: Instant) -> Bool {
            isConnected && unacknowledged == nil && notBefore <= now
                && acknowledged.map { $0.revision < revision } ?? true
        }
    }

    /// The number of the view in which these holders took the room over.
    let epoch: UInt64
    /// The owner first, then the successors.
    let holders: [ServerInstance]
    /// Former successors that must confirm that they offered all their copies before a new one is
    /// sent.
    private(set) var awaited: Set<ServerInstance>
    /// Servers that may hold copies of an older epoch.
    private(set) var formerHolders: Set<ServerInstance>
    /// The latest revision that every successor holds.
    private(set) var committed: UInt64
    /// Whether a revision was committed under this epoch. Older copies are obsolete then.
    private(set) var isSafe = false
    /// Since when the newest revision has waited for an acknowledgement; nil if it is committed.
    private(set) var pendingSince: Instant?
    private var successors: [Successor]
    /// The record of a revision is written once, so that all successors receive the same bytes.
    private var latest: SentCopy?

    /// The pause before the next copy to a successor whose view names other holders. One of the two
    /// servers learns the newer view meanwhile.
    static let retryAfter = Duration.milliseconds(25)

    /// Begins the epoch of the current view.
    ///
    /// - Parameters:
    ///   - committed: the latest revision that all earlier holders had.
    ///   - pendingSince: since when the room has been paused, also under earlier holders.
    init(
        of code: RoomCode, in cluster: ClusterStatus, awaited: Set<ServerInstance> = [],
        formerHolders: Set<ServerInstance> = [], committed: UInt64,
        pendingSince: Instant? = nil
    ) {
        let holders = cluster.map.holders(of: code)
        invariant(holders.first == cluster.own, "only its owner runs a room")
        epoch = cluster.map.number
        self.holders = holders
        self.awaited = awaited
        self.formerHolders = formerHolders.subtracting(holders)
        self.committed = committed
        self.pendingSince = pendingSince
        successors = holders.dropFirst().map {
            Successor(server: $0, isConnected: cluster.isConnected($0))
        }
    }

    var hasSuccessor: Bool { !successors.isEmpty }

    /// A server for which the next commit waits; nil if none is pending.
    var awaitedServer: NodeID? {
        guard pendingSince != nil else { return nil }
        let behind = successors.first { ($0.acknowledged?.revision ?? 0) <= committed }
        return (awaited.min() ?? behind?.server)?.id
    }

    /// The record of the committed revision, if a successor holds it.
    var committedRecord: [UInt8]? {
        successors.first { $0.acknowledged?.revision == committed }?.acknowledged?.record
    }

    /// When the next copy may be sent to a successor that refused one.
    var retryAt: Instant? {
        successors.compactMap { $0.retryAt }.min()
    }

    /// Marks the next copy that is due as sent, and returns it with the copy that it is compressed
    /// against.
    mutating func sendNextCopy(
        of revision: UInt64, now: Instant, record: () -> [UInt8]
    ) -> (to: ServerInstance, sent: SentCopy, base: SentCopy?)? {
        guard revision > committed || !isSafe else { return nil }
        pendingSince = pendingSince ?? now
        guard awaited.isEmpty,
            let index = successors.firstIndex(where: { $0.needsCopy(of: revision, now: now) })
        else { return nil }
        let sent = encodeOnce(revision, record)
        successors[index].unacknowledged = sent
        successors[index].notBefore = .longAgo
        return (successors[index].server, sent, successors[index].acknowledged)
    }

    /// Commits the newest revision at once if the room has no successor.
    ///
    /// - Returns: how long the revision was pending; nil if nothing new was committed.
    mutating func commitWithoutSuccessor(_ revision: UInt64, now: Instant) -> Duration? {
        guard !hasSuccessor, awaited.isEmpty, revision > committed || !isSafe else { return nil }
        let since = pendingSince ?? now
        committed = revision
        isSafe = true
        pendingSince = nil
        return now - since
    }

    private mutating func encodeOnce(
        _ revision: UInt64, _ record: () -> [UInt8]
    ) -> SentCopy {
        if let latest, latest.revision == revision { return latest }
        let sent = SentCopy(revision: revision, record: record())
        latest = sent
        return sent
    }

    /// Handles the acknowledgement of a copy.
    ///
    /// - Parameter newest: the room's newest revision.
    /// - Returns: how long the revision was pending; nil if nothing new was committed.
    mutating func acknowledged(
        by successor: ServerInstance, revision: UInt64, newest: UInt64, now: Instant
    ) -> Duration? {
        guard let index = successors.firstIndex(where: { $0.server == successor }),
            let sent = successors[index].unacknowledged, sent.revision == revision
        else { return nil }
        invariant(awaited.isEmpty, "nothing commits before the former successors have offered")
        successors[index].acknowledged = sent
        successors[index].unacknowledged = nil
        let safe = successors.reduce(revision) { min($0, $1.acknowledged?.revision ?? 0) }
        guard safe > committed else { return nil }
        committed = safe
        isSafe = true
        let since = pendingSince ?? now
        pendingSince = committed < newest ? now : nil
        return now - since
    }

    /// Handles the refusal of a copy.
    mutating func refused(
        by successor: ServerInstance, revision: UInt64, _ why: CopyRefusal, now: Instant
    ) {
        guard let index = successors.firstIndex(where: { $0.server == successor }),
            successors[index].unacknowledged?.revision == revision
        else { return }
        successors[index].unacknowledged = nil
        switch why {
        case .needsWhole: successors[index].acknowledged = nil
        case .otherPair: successors[index].notBefore = now + Self.retryAfter
        }
    }

    var lacksSuccessor: Bool { successors.contains { !$0.isConnected } }

    /// Handles the start or the loss of the connection to a server. Frames on a lost connection are
    /// lost.
    mutating func setConnected(_ server: ServerInstance, _ isConnected: Bool) {
        guard let index = successors.firstIndex(where: { $0.server == server }) else { return }
        successors[index].isConnected = isConnected
        successors[index].unacknowledged = nil
        successors[index].notBefore = .longAgo
    }

    /// Handles a former successor's confirmation that it offered all its copies.
    mutating func stopAwaiting(_ server: ServerInstance) {
        awaited.remove(server)
    }

    /// Stops waiting for servers that left the view: they run no room by it.
    mutating func awaitOnly(_ isInView: (ServerInstance) -> Bool) {
        if !awaited.isEmpty { awaited = awaited.filter(isInView) }
    }

    mutating func addFormerHolder(_ server: ServerInstance) {
        if !holders.contains(server) { formerHolders.insert(server) }
    }

    /// Returns the servers to tell, once, that the room is safe under this epoch.
    mutating func takeFormerHolders() -> Set<ServerInstance> {
        defer { formerHolders = [] }
        return formerHolders
    }
}
