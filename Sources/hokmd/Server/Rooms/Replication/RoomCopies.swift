internal import Core
internal import Game
internal import Link
internal import RoomMessages

/// Keeps each room on the servers that the view names. It holds the copies of rooms that other servers
/// run or will run, and gives the rooms of this server their successors.
struct RoomCopies {
    private var held: [RoomCode: HeldCopy] = [:]
    /// The epochs of rooms that other servers are known to have continued under a newer one.
    private(set) var superseded = EndedRooms()

    /// The longest time that a frame takes to arrive.
    private static let deliveryMax = Duration.seconds(5)

    subscript(code: RoomCode) -> HeldCopy? { held[code] }
    var count: Int { held.count }
    var isEmpty: Bool { held.isEmpty }

    // MARK: As a successor

    /// Keeps a copy that a room's owner has sent, unless it returns a refusal.
    mutating func accept(
        _ copy: RoomCopy, from owner: ServerInstance, _ cluster: ClusterStatus,
        in turn: inout RoomsTurn
    ) -> CopyRefusal? {
        let old = held[copy.room]
        let map = cluster.map
        let isKnown = old?.epoch == copy.epoch && old?.validated == map.number
        let holders = (isKnown ? old?.holders : nil) ?? map.holders(of: copy.room)
        // An owner that missed a view since the epoch began would not know of a takeover in it.
        guard holders.first == owner, holders.dropFirst().contains(cluster.own),
            copy.epoch <= map.number,
            isKnown
                || (copy.epoch...map.number).allSatisfy({
                    map.holders(of: copy.room, in: $0) == holders
                })
        else { return .otherPair }
        var base: [UInt8] = []
        if let revision = copy.base {
            guard let old, old.epoch == copy.epoch, old.revision == revision else {
                return .needsWhole
            }
            invariant(copy.revision > revision, "a copy is newer than its base")
            base = old.record
        }
        let record = CopyCodec.decompress(copy.compressed, against: base, byteCount: copy.byteCount)
        guard let record else {
            turn.counters[.copiesUnreadable] += 1
            return .needsWhole
        }
        held[copy.room] = HeldCopy(
            epoch: copy.epoch, revision: copy.revision, holders: holders,
            validated: map.number, record: record)
        return nil
    }

    /// Handles the news that a room has committed in this epoch, or has ended.
    mutating func drop(_ room: RoomCode, through epoch: UInt64, now: Instant) {
        // Servers that were cut off may still offer older copies, also of a room that has ended.
        if epoch > (superseded.epoch(of: room) ?? 0) {
            superseded.add(room, epoch: epoch - 1, at: now)
        }
        guard let copy = held[room], copy.epoch <= epoch else { return }
        held[room] = nil
    }

    /// - Parameter ended: the rooms that ended on this server.
    func tombstone(of room: RoomCode, ended: EndedRooms) -> Tombstone {
        Tombstone(
            obsoleteThrough: max(ended.epoch(of: room) ?? 0, superseded.epoch(of: room) ?? 0),
            forgottenThrough: max(ended.forgotten ?? 0, superseded.forgotten.map { $0 + 1 } ?? 0))
    }

    /// Call this when a takeover has ended.
    mutating func remove(_ room: RoomCode) { held[room] = nil }

    /// Keeps the copy of a server that drains.
    mutating func keep(_ offer: RoomOffer) { held[offer.room] = HeldCopy(offer) }

    // MARK: A new view

    /// Stops the rooms that have another owner now, and gives the others their successors.
    ///
    /// - Parameter missedNone: whether both views list this server and follow each other. Otherwise it
    ///   cannot know who held its rooms in between.
    /// - Returns: the copies whose rooms this server must take over.
    mutating func reassign(
        _ rooms: inout RunningRooms, after previous: UInt64, missedNone: Bool,
        _ cluster: ClusterStatus, in turn: inout RoomsTurn
    ) -> [RoomCode] {
        let map = cluster.map
        // Most views concern few rooms, so only those are sorted.
        let affected = rooms.sorted { running in
            !missedNone || running.pendingSince != nil || !running.replication.awaited.isEmpty
                || running.replication.holders != map.holders(of: running.code)
        }
        for running in affected {
            let holders = map.holders(of: running.code)
            if !missedNone || holders.first != cluster.own {
                // The next owner waits for this server's newest state, committed or not.
                if missedNone { running.matches.commit(through: .max, into: &turn.counters) }
                running.sendSessionsAway(in: &turn)
                held[running.code] = rooms.stop(running, validated: previous, in: &turn)
            } else if holders != running.replication.holders {
                rooms.beginEpoch(of: running, in: cluster)
            } else {
                running.replication.awaitOnly { map.contains($0) }
                if running.pendingSince != nil { rooms.markChanged(running) }
            }
        }
        var owned: [RoomCode] = []
        // An iterator would hold the dictionary, which the first change would then copy.
        var index = held.startIndex
        while index != held.endIndex {
            let code = held.keys[index]
            invariant(rooms[code] == nil, "a server holds no copy of a room that it runs")
            let holders = map.holders(of: code)
            if missedNone, held.values[index].validated == previous,
                holders == held.values[index].holders
            {
                held.values[index].validated = map.number
            } else if holders.first == cluster.own {
                owned.append(code)
            }
            held.formIndex(after: &index)
        }
        return owned
    }

    mutating func stopAll(_ rooms: inout RunningRooms, view: UInt64, in turn: inout RoomsTurn) {
        for running in rooms.sorted() {
            held[running.code] = rooms.stop(running, validated: view, in: &turn)
        }
    }

    /// Sends a newly connected server all that it may have missed.
    func reached(
        _ peer: ServerInstance, _ rooms: inout RunningRooms, _ cluster: ClusterStatus,
        in turn: inout RoomsTurn
    ) {
        if let lost = cluster.lostAt[peer] {
            for (code, epoch) in rooms.ended.since(lost - Self.deliveryMax) {
                turn.send(.drop(code, epoch: epoch), to: peer)
            }
        }
        for running in rooms.sorted(where: { $0.replication.holders.contains(peer) }) {
            running.replication.setConnected(peer, true)
            rooms.markChangedSoon(running)
        }
        offer(to: [peer], ended: rooms.ended, cluster, in: &turn)
    }

    /// Offers each server the copies of all rooms that the view assigns to it, and then confirms that
    /// these were all.
    ///
    /// A server outside of the view offers its copies too, because they may be the newest; if they
    /// are not, it is told to drop them. No server waits for its confirmation.
    ///
    /// - Parameter toldIn: a view whose owners know of the ended rooms already.
    func offer(
        to servers: [ServerInstance], ended: EndedRooms, toldIn: UInt64? = nil,
        _ cluster: ClusterStatus, in turn: inout RoomsTurn
    ) {
        let map = cluster.map
        // A former holder that was out of reach may still offer a peer a room that has ended.
        var frames: [ServerInstance?: [PeerFrame]] = [:]
        for (code, epoch) in ended.since(turn.now - RoomSettings.newestCopyWaitMax) {
            let owner = map.holders(of: code).first
            if let toldIn, owner == map.holders(of: code, in: toldIn)?.first { continue }
            frames[owner, default: []].append(.drop(code, epoch: epoch))
        }
        let outdated = held.filter { $0.value.validated < map.number }
        for (code, copy) in outdated.sorted(by: { $0.key.number < $1.key.number }) {
            frames[map.holders(of: code).first, default: []].append(.offer(copy.offer(of: code)))
        }
        for peer in servers where map.contains(peer) {
            for frame in frames[peer] ?? [] { turn.send(frame, to: peer) }
            if cluster.isInView { turn.send(.offered, to: peer) }
        }
    }
}
