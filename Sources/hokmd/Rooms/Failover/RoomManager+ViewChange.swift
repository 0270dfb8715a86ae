public import Game
public import Gossip
public import Link

// A newer view names other holders for some rooms: because a server died, drains or joined.
extension RoomManager {
    /// Whether this server runs the room by the current view.
    func isOwner(of room: RoomCode) -> Bool {
        guard let instance else { return true }
        return map.owner(of: PlacementKey(code: room.number)) == instance.id
            && map.contains(instance)
    }

    /// Installs a newer view. Rooms whose owner changes stop, and their copies are offered to the
    /// new owner. This server takes over the rooms that the view assigns to it.
    public mutating func install(_ view: View, now: Milliseconds) {
        guard let instance, view.number > map.number, !isParked else { return }
        turn.advance(to: now)
        let previous = map.number
        let wasInView = map.contains(instance)
        let before = map.servers
        map.learn(view)
        updateSite(nil)
        let interrupted = takeovers.restart()
        peers.forgetOldLosses(now: turn.now)
        history.installed(map, after: before, now: turn.now)
        if settings.durability != .off {
            restorer.installed(map, after: before, now: turn.now)
            if map.contains(instance) { turn.feed.setWriter(instance, lineage: view.lineage) }
        }
        replicationState.forget(before: map.remembered.lowerBound)
        // A server that missed a view cannot know who held its rooms in it.
        let missedNone = wasInView && map.contains(instance) && previous + 1 == view.number
        for code in rooms.sortedCodes { reassignRoom(code, from: previous, missedNone) }
        for code in copies.sortedCodes { reassignCopy(of: code, from: previous, missedNone) }
        offerCopies(to: map.servers.filter { $0 != instance })
        requestMissingViews()
        for each in deferred.takePeerFrames(of: map.number) { handle(each.frame, from: each.peer) }
        decideTakeovers()
        for each in interrupted { handleAgain(each.waiting, for: each.room) }
        for each in deferred.takeGatewayFrames() {
            receive(
                each.frame, from: each.gateway, view: each.view, now: turn.now,
                wallClock: turn.tokens.wallClock)
        }
    }

    private mutating func reassignRoom(
        _ code: RoomCode, from previous: UInt64, _ missedNone: Bool
    ) {
        guard let running = rooms[code] else { return }
        let holders = map.holders(of: code)
        let current = running.replication
        guard missedNone, holders.first == instance else {
            // The next owner waits for this server's newest state, committed or not.
            if missedNone { running.matches.commit(through: .max, into: &turn.counters) }
            copies[code] = rooms.stop(running, validated: previous, in: &turn)
            return
        }
        guard holders != current.holders else {
            running.replication.awaitOnly { map.contains($0) }
            if running.pendingSince != nil { rooms.markChanged(running) }
            return
        }
        let successors = current.holders.dropFirst()
        rooms.replace(
            RoomReplication(
                epoch: map.number, holders: holders,
                awaited: current.awaited.union(successors).filter { map.contains($0) },
                formerHolders: current.formerHolders.union(successors),
                committed: current.committed, pendingSince: current.pendingSince,
                isConnected: { peers.isConnected($0) }), of: running)
    }

    private mutating func reassignCopy(
        of code: RoomCode, from previous: UInt64, _ missedNone: Bool
    ) {
        guard let copy = copies[code] else { return }
        let holders = map.holders(of: code)
        if missedNone, copy.validated == previous, holders == copy.holders {
            copies[code]?.validated = map.number
        } else if holders.first == instance {
            takeovers.pending[code] = takeovers.pending[code] ?? Takeover()
        }
    }

    /// Offers each server the copies of all rooms that the view assigns to it, and then confirms that
    /// these were all.
    ///
    /// A server outside of the view offers its copies too, because they may be the newest; if they
    /// are not, it is told to drop them. No server waits for its confirmation.
    mutating func offerCopies(to servers: [ServerInstance]) {
        guard let instance else { return }
        // A former holder that was out of reach may still offer a peer a room that has ended.
        var frames: [ServerInstance?: [PeerFrame]] = [:]
        for (code, epoch) in rooms.ended.since(turn.now - RoomSettings.newestCopyWaitMax) {
            frames[map.holders(of: code).first, default: []].append(.drop(code, epoch: epoch))
        }
        for offer in copies.offers(in: map) {
            frames[map.holders(of: offer.room).first, default: []].append(.offer(offer))
        }
        for peer in servers where map.contains(peer) {
            for frame in frames[peer] ?? [] { turn.send(frame, to: peer) }
            if map.contains(instance) { turn.send(.offered, to: peer) }
        }
    }

    /// Sends a frame that waited for a takeover to its room again, or sends its session to the new
    /// owner.
    private mutating func handleAgain(_ waiting: Takeover.WaitingFrame, for code: RoomCode) {
        if isOwner(of: code) {
            handle(waiting.frame, from: waiting.gateway)
            hurryTakeover(for: waiting.frame)
        } else if case .attach(let session, _, _, _, _) = waiting.frame {
            turn.send(.moved(session), to: waiting.gateway)
        }
    }

    /// Continues as a newer instance of this server, because other nodes know a newer one than this
    /// and accept no older one in a view (docs/decisions/takeover.md).
    ///
    /// For the other servers the former instance is gone with its rooms, but its memory is still
    /// here. The rooms stop and become copies for the owners that the next view names. That view
    /// waits for the offers of the new instance only.
    public mutating func adoptNewerInstance(_ newer: ServerInstance, now: Milliseconds) {
        guard let former = instance, former != newer else { return }
        turn.advance(to: now)
        for code in rooms.sortedCodes {
            guard let running = rooms[code] else { continue }
            copies[code] = rooms.stop(running, validated: map.number, in: &turn)
        }
        instance = newer
        turn.feed.setWriter(nil, lineage: 0)
        for each in takeovers.interrupt() { handleAgain(each.waiting, for: each.room) }
    }

    // MARK: Missed views

    /// Requests the views that are missing here from all connected servers of the view.
    private mutating func requestMissingViews() {
        history.updateMissing(in: map, now: turn.now)
        for peer in map.servers where peer != instance && peers.isConnected(peer) {
            requestMissingViews(from: peer)
        }
    }

    mutating func requestMissingViews(from peer: ServerInstance) {
        guard let missing = map.missing else { return }
        turn.send(.viewsRequested(from: missing.lowerBound, through: missing.upperBound), to: peer)
    }

    /// Handles the answer, which has only some of the requested views.
    mutating func learn(_ views: [View], from peer: ServerInstance) {
        let before = map.missing
        for view in views where view.number < map.number {
            map.learn(view)
            history.learned(view, in: map, now: turn.now)
        }
        history.updateMissing(in: map, now: turn.now)
        if map.missing != before { requestMissingViews(from: peer) }
        decideTakeovers()
    }
}
