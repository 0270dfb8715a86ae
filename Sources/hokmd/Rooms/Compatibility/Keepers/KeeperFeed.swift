internal import Core
internal import DequeModule
internal import Game
internal import Link

/// When a room's state must be on a disk before players see it.
public enum Durability: String, CaseIterable, Sendable {
    /// At the end of a hand, and with every move while no other server has a copy.
    case auto
    /// With every move. Games wait while no keeper can write.
    case move
    case off
}

/// Sends the records of a server's rooms to the keepers in numbered batches, one batch a turn, and
/// tracks which batches are on disk.
struct KeeperFeed {
    struct KeeperLink {
        let id: LinkID
        let node: NodeID
        /// Nil until the keeper has sent its status.
        var disk: KeeperDisk?
        var isStopping = false
        /// Whether the keeper was sent all records, and so gets each change.
        var isFed = false
        /// Whether the keeper needs a batch even if nothing has changed.
        var needsCommit = false
        var sent: UInt64 = 0
        var stored: UInt64 = 0
        /// Since when an answer has been outstanding.
        var waitingSince: Milliseconds?
        var isLate = false

        var hasDisk: Bool { disk == .working || disk == .failing }
        var isAwaited: Bool { disk == .working && !isLate }
    }

    /// What follows from the states of all keepers. It is read for every move.
    struct Policy: Equatable {
        /// Whether records are written at all.
        var isActive = false
        var isExactWithSuccessor = false
        var isExactWithoutSuccessor = false
    }

    let durability: Durability
    private(set) var links: [KeeperLink] = []
    private(set) var policy = Policy()
    /// This server and its cluster; nil until a view lists it.
    private(set) var writer: (server: ServerInstance, lineage: UInt64)?
    /// The number of the batch that this turn collects.
    private(set) var sequence: UInt64 = 1
    /// Players may see the states of all batches up to this one.
    private(set) var confirmed: UInt64 = 0
    private(set) var hasEnded = false
    var lease = RoomLease()
    private var changes: [FeedFrame] = []
    /// Whether the end of the turn has more to do than to send changes.
    private(set) var needsReview = false
    /// When the next keeper becomes late.
    private var deadline: Milliseconds?
    private var outgoing: [(link: LinkID, frames: [FeedFrame])] = []

    /// A keeper that takes longer for a write holds up no game in `auto`.
    static let patience: Milliseconds = 1_000

    init(_ durability: Durability) { self.durability = durability }

    var nextReview: Milliseconds { min(deadline ?? .max, lease.deadline ?? .max) }
    var hasWork: Bool { needsReview || !changes.isEmpty }

    // MARK: Keepers

    mutating func linkUp(_ id: LinkID, from node: NodeID) {
        linkDown(id)
        links.append(KeeperLink(id: id, node: node))
    }

    mutating func linkDown(_ id: LinkID) {
        links.removeAll { $0.id == id }
        needsReview = true
    }

    mutating func update(_ id: LinkID, disk: KeeperDisk, isStopping: Bool) {
        guard let index = links.firstIndex(where: { $0.id == id }) else { return }
        (links[index].disk, links[index].isStopping) = (disk, isStopping)
        links[index].needsCommit = true
        needsReview = true
    }

    mutating func acknowledged(_ sequence: UInt64, on id: LinkID, now: Milliseconds) {
        guard let index = links.firstIndex(where: { $0.id == id }) else { return }
        var link = links[index]
        link.stored = max(link.stored, min(sequence, link.sent))
        // Half of the limit, so that a disk near it does not change sides with each write.
        if now - (link.waitingSince ?? now) < Self.patience / 2 { link.isLate = false }
        link.waitingSince = link.stored < link.sent ? now : nil
        // An empty batch shows when a late keeper is fast again.
        link.needsCommit = link.needsCommit || (link.isLate && link.waitingSince == nil)
        links[index] = link
        needsReview = true
    }

    /// - Parameter server: nil if this server has become a newer instance, which no view lists yet.
    mutating func setWriter(_ server: ServerInstance?, lineage: UInt64) {
        if server != writer?.server {
            for index in links.indices { links[index].isFed = false }
            changes = []
        }
        writer = server.map { ($0, lineage) }
        // The keepers store in which view they last had this server's changes.
        for index in links.indices { links[index].needsCommit = true }
        needsReview = true
    }

    /// Marks the next batch as the last one with changes.
    mutating func end() {
        (hasEnded, needsReview) = (true, true)
        for index in links.indices { links[index].needsCommit = true }
    }

    mutating func requestReview() { needsReview = true }

    /// Finds the late keepers and the confirmed batches.
    ///
    /// - Returns: whether the policy has changed.
    mutating func review(now: Milliseconds) -> Bool {
        var (slowest, fastest) = (sequence - 1, confirmed)
        var (hasDisk, hasAwaited, allStop) = (false, false, true)
        for index in links.indices where links[index].hasDisk {
            if let since = links[index].waitingSince, since + Self.patience <= now {
                links[index].isLate = true
            }
            hasDisk = true
            fastest = max(fastest, links[index].stored)
            guard links[index].isAwaited else { continue }
            slowest = min(slowest, links[index].stored)
            (hasAwaited, allStop) = (true, allStop && links[index].isStopping)
        }
        let isMove = durability == .move
        if !lease.isOver(at: now) {
            confirmed = max(confirmed, isMove ? min(slowest, fastest) : slowest)
        }
        invariant(confirmed < sequence, "only a batch that was sent is confirmed")
        let previous = policy
        policy.isActive = durability != .off && writer != nil && (hasDisk || isMove)
        policy.isExactWithoutSuccessor = policy.isActive && (isMove || hasAwaited)
        policy.isExactWithSuccessor = policy.isExactWithoutSuccessor && (isMove || allStop)
        return policy != previous
    }

    /// Whether a quorum has this batch, however long that takes. Keepers without a working disk agree.
    func isStored(_ batch: UInt64, by quorum: DiskQuorum) -> Bool {
        durability == .off
            || quorum.isReached { node in
                links.contains { link in
                    link.node == node && (link.stored >= batch || link.disk ?? .working != .working)
                }
            }
    }

    // MARK: Changes

    func record(
        _ kind: StoredRoom.Kind, of room: RoomCode, epoch: UInt64, revision: UInt64,
        savedAt: UInt64, _ record: [UInt8]
    ) -> StoredRoom? {
        writer.map {
            StoredRoom(
                room: room, kind: kind, writer: $0.server, sequence: sequence, lineage: $0.lineage,
                epoch: epoch, revision: revision, savedAt: savedAt, record: record)
        }
    }

    mutating func put(_ stored: StoredRoom?) {
        if let stored { changes.append(.put(stored)) }
    }

    mutating func remove(_ room: RoomCode, through epoch: UInt64) {
        if policy.isActive { changes.append(.remove(room, through: epoch)) }
    }

    mutating func send(_ frame: FeedFrame, on link: LinkID) { outgoing.append((link, [frame])) }

    /// Whether a keeper waits for all records.
    var needsAllRecords: Bool {
        policy.isActive && links.contains { $0.hasDisk && !$0.isFed }
    }

    /// Sends the batch of this turn.
    ///
    /// - Parameter all: every record of this server, if `needsAllRecords`.
    mutating func flush(all: [StoredRoom], now: Milliseconds) {
        deadline = nil
        for index in links.indices where policy.isActive && links[index].hasDisk {
            var link = links[index]
            if let writer, !link.isFed || link.needsCommit || !changes.isEmpty {
                // The changes of this turn may also concern records of other servers.
                var frames = link.isFed ? changes : [.begin(writer.server)] + changes
                if !link.isFed { frames += all.map { .put($0) } }
                let stage: FeedFrame.Stage =
                    hasEnded ? .ended : link.isStopping ? .flushed : .running
                frames.append(.commit(sequence: sequence, stage))
                outgoing.append((link.id, frames))
                (link.isFed, link.needsCommit, link.sent) = (true, false, sequence)
                link.waitingSince = link.waitingSince ?? now
                links[index] = link
            }
            guard !link.isLate, let since = link.waitingSince else { continue }
            deadline = min(deadline ?? .max, since + Self.patience)
        }
        sequence += 1
        changes.removeAll(keepingCapacity: true)
        needsReview = false
    }

    mutating func takeOutgoing(view: UInt64, effects: inout Deque<RoomServerEffect>) {
        guard !outgoing.isEmpty else { return }
        for (link, frames) in outgoing {
            effects.append(.sendToKeeper(FrameBatch(view: view, frames: frames), on: link))
        }
        outgoing.removeAll(keepingCapacity: true)
    }
}
