internal import Game
internal import Link

// This server becomes the owner of a room and continues it from the newest copy.
extension RoomManager {
    /// Whether no other server or keeper can have a copy of a room that is not here.
    ///
    /// - Parameter isNew: whether the code was just drawn. Such a room does not wait for keepers.
    func knowsAllCopies(of room: RoomCode, isNew: Bool = false) -> Bool {
        guard instance != nil else { return true }
        return takeovers.pending[room] == nil && takeovers.hasAllOffers(in: map, at: instance)
            && (isNew || !restorer.isWaiting)
    }

    /// Keeps a player's frame until the room is here, or is known not to exist.
    mutating func waitForTakeover(
        _ frame: GatewayFrame, from gateway: GatewayID, of code: RoomCode
    ) {
        if !takeovers.enqueue(frame, from: gateway, for: code) {
            turn.send(.moved(frame.session), to: gateway)
        }
    }

    // MARK: Offers

    /// Handles a copy that another server offers.
    mutating func handle(_ offer: RoomOffer, from peer: ServerInstance) {
        guard !map.isFenced(peer) else { return }
        let code = offer.room
        if let epoch = rooms.ended.epoch(of: code), epoch >= offer.epoch {
            return turn.send(.drop(code, epoch: epoch), to: peer)
        }
        if let epoch = copies.superseded.epoch(of: code), epoch >= offer.epoch, rooms[code] == nil {
            return turn.send(.drop(code, epoch: epoch + 1), to: peer)
        }
        if let running = rooms[code] {
            running.replication.addFormerHolder(peer)
            return rooms.markChanged(running)
        }
        // Both numbers are incremented later, which must not overflow.
        guard isOwner(of: code), offer.validated < .max, offer.revision < .max else { return }
        takeovers.pending[code, default: Takeover()].offers[peer] = offer
        decideTakeover(of: code)
    }

    /// Handles a server's confirmation that it has offered all its copies.
    mutating func offersCompleted(by peer: ServerInstance) {
        takeovers.completeOffers(of: peer)
        for running in rooms.sorted(where: { $0.replication.awaited.contains(peer) }) {
            running.replication.stopAwaiting(peer)
            rooms.markChangedSoon(running)
        }
        decideTakeovers()
    }

    // MARK: Decisions

    /// A takeover replays the room's hand. So many take a few milliseconds, in which no other room
    /// moves.
    static let takeoversPerTurnMax = 32

    /// Decides about all takeovers: some now, and the rest in later turns.
    mutating func decideTakeovers() {
        takeovers.queueAll()
        decideNextTakeovers()
    }

    /// Does the next part of the takeovers and copies that no player waits for.
    mutating func continueFailover(now: Milliseconds) {
        turn.advance(to: now)
        decideNextTakeovers()
        rooms.continuePostponed()
    }

    private mutating func decideNextTakeovers() {
        for _ in 0..<Self.takeoversPerTurnMax {
            guard let code = takeovers.queue.popLast() else { return }
            decideTakeover(of: code)
        }
    }

    /// Lets a room skip the queue if a player waits for the answer to this frame.
    mutating func hurryTakeover(for frame: GatewayFrame) {
        if !takeovers.queue.isEmpty, let code = frame.awaitedRoom { decideTakeover(of: code) }
    }

    /// Takes a room over if no newer copy can arrive.
    mutating func decideTakeover(of code: RoomCode) {
        guard let takeover = takeovers.pending[code], !isParked else { return }
        let decision = TakeoverDecision(
            on: takeover, of: takeovers, ownCopy: copies[code]?.offer(of: code), at: instance,
            in: map)
        switch decision {
        case .wait: break
        case .noCopy:
            if restoreIfStored(code, of: takeover, copy: nil) { return }
            takeovers.pending[code] = nil
            handle(takeover.waiting)
        case .possiblyStale(let best):
            if restoreIfStored(code, of: takeover, copy: best), rooms[code] != nil { return }
            takeovers.markPossiblyStale(code, now: turn.now)
            storeForDraining(best, offers: takeover.offers)
        case .takeOver(let best): takeOver(best, of: takeover)
        }
    }

    /// Stores the best copy here while it is possibly stale, and has draining servers drop theirs:
    /// a drain need not wait until the takeover ends. This may then be the only copy, which
    /// `ViewHistory.mayHaveLost` takes into account.
    private mutating func storeForDraining(
        _ best: RoomOffer, offers: [ServerInstance: RoomOffer]
    ) {
        let leaving = offers.keys.filter { peers.draining.contains($0) || map.isDraining($0) }
        guard !leaving.isEmpty, history.awaitedUntil == nil else { return }
        // Only a room that had a record gets one: a successor's copy may be that of an ended room.
        let hasRecord =
            copies[best.room]?.storedIn != nil
            || offers.contains { Self.storesCopy($0, of: $1.pair) }
        copies[best.room] = HeldCopy(best)
        if hasRecord, turn.feed.policy.isActive {
            copies[best.room]?.storedIn = turn.feed.sequence
            turn.feed.put(recordOfCopy(of: best.room))
        }
        for holder in leaving.sorted() {
            takeovers.pending[best.room]?.offers[holder] = nil
            turn.send(.drop(best.room, epoch: best.epoch), to: holder)
        }
    }

    private mutating func takeOver(_ offer: RoomOffer, of takeover: Takeover) {
        let code = offer.room
        let room: Room
        do throws(SnapshotError) {
            room = try Room(
                record: offer.record, revision: offer.revision, settings: settings, now: turn.now)
        } catch {
            // Only a newer version of this program writes an acknowledged record that is unreadable
            // here.
            turn.counters.recordsUnusable += 1
            return giveUp(code, takeover, epoch: offer.epoch)
        }
        var ownerLostAt: Milliseconds?
        if let owner = offer.pair.first, owner != instance, !map.contains(owner) {
            ownerLostAt = peers.lossTime(of: owner) ?? turn.now
        }
        turn.counters.roomsTakenOver += 1
        start(
            room, revision: offer.revision, formerHolders: offer.pair, ownerLostAt: ownerLostAt,
            of: takeover)
    }

    /// Ends a takeover: runs the room, and handles the frames that waited for it.
    mutating func start(
        _ room: Room, revision: UInt64, formerHolders: [ServerInstance],
        ownerLostAt: Milliseconds? = nil, of takeover: Takeover
    ) {
        let code = room.state.code
        let running = ReplicatedRoom(
            room,
            RoomReplication(
                epoch: map.number, holders: map.holders(of: code),
                formerHolders: Set(takeover.offers.keys).union(formerHolders)
                    .filter { $0 != instance },
                committed: revision, isConnected: { peers.isConnected($0) }))
        running.ownerLostAt = ownerLostAt
        copies[code] = nil
        takeovers.pending[code] = nil
        restorer.forget(code)
        rooms.takeOver(running, in: &turn)
        handle(takeover.waiting)
    }

    private mutating func handle(_ waiting: [Takeover.WaitingFrame]) {
        for each in waiting { handle(each.frame, from: each.gateway) }
    }

    // MARK: Lost rooms

    /// Ends the rooms whose newest copy did not arrive in time.
    mutating func giveUpExpiredTakeovers() {
        for code in takeovers.expired(at: turn.now) {
            guard let takeover = takeovers.pending[code] else { continue }
            turn.counters.roomsWithStaleCopies += 1
            let epochs = takeover.offers.values.map(\.epoch) + [copies[code]?.epoch ?? 0]
            giveUp(code, takeover, epoch: epochs.max() ?? 0)
        }
    }

    /// Ends a room: its copies are dropped everywhere, and the players who wait for it are told.
    private mutating func giveUp(_ code: RoomCode, _ takeover: Takeover, epoch: UInt64) {
        countLostMatch(
            in: takeover.offers.values + [copies[code]?.offer(of: code)].compactMap { $0 })
        rooms.recordEnd(of: code, epoch: epoch, in: &turn)
        restorer.forget(code)
        copies[code] = nil
        takeovers.pending[code] = nil
        turn.counters.roomsEnded += 1
        for holder in takeover.offers.keys.sorted() {
            turn.send(.drop(code, epoch: epoch), to: holder)
        }
        handle(takeover.waiting)
    }
}
