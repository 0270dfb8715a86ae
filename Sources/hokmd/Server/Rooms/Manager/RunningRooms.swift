internal import Core
internal import Game
internal import Link
internal import RoomMessages

/// The rooms that run on this server: changes them, runs their timers and replicates their changes.
struct RunningRooms {
    private(set) var all: [RoomCode: ReplicatedRoom] = [:]
    /// Rooms that ended here, so that a late copy does not bring one back.
    private(set) var ended = EndedRooms()
    /// Rooms that were taken over, or got other successors, and have committed nothing since.
    private(set) var unreplicated: Set<RoomCode> = []
    /// As of the end of the last turn.
    private(set) var gauges = RoomGauges()
    /// Rooms in which no player is present.
    private var abandoned: Set<RoomCode> = []
    private var timers = TimerQueue()
    /// Rooms that may have something to send at the end of the turn.
    private var changed: [ReplicatedRoom] = []
    /// Rooms that have something to send in a later turn, since no player waits for it.
    private(set) var postponed: [ReplicatedRoom] = []
    private var generator: SplitMix64
    private let codec = CopyCodec()
    private let store: StoreClient

    /// Limits the work of one turn: bots without thinking time play a whole hand at once.
    private static let timersPerTurnMax = 1_024
    /// A move's copy waits on the link behind the other copies of the same turn.
    static let idleCopiesPerTurnMax = 32

    /// - Parameter seed: for the bots' random choices; no secret depends on it.
    init(store: StoreClient, seed: UInt64) {
        self.store = store
        generator = SplitMix64(seed: seed)
    }

    subscript(code: RoomCode) -> ReplicatedRoom? { all[code] }

    /// Sorted, because the order of a dictionary differs between runs and equal inputs must give
    /// equal effects.
    func sorted(where matches: (ReplicatedRoom) -> Bool = { _ in true }) -> [ReplicatedRoom] {
        all.compactMap { matches($1) ? ($0.number, $1) : nil }.sorted { $0.0 < $1.0 }.map(\.1)
    }

    var nextDeadline: Instant? { timers.nextDeadline }

    // MARK: Start and end

    /// Starts a new room.
    mutating func open(_ running: ReplicatedRoom, in turn: inout RoomsTurn) {
        invariant(all[running.code] == nil, "a code has one room")
        all[running.code] = running
        ended.forget(running.code)
        turn.counters[.roomsOpened] += 1
        turn.note(running.code, .opened)
    }

    /// Continues a room that another server ran before.
    mutating func takeOver(_ running: ReplicatedRoom, in turn: inout RoomsTurn) {
        invariant(all[running.code] == nil, "a running room is not taken over")
        running.room.state.audience.markChanged()
        all[running.code] = running
        unreplicated.insert(running.code)
        ended.forget(running.code)
        guard !running.room.hasEnded else { return markChanged(running) }
        running.room.begin(at: turn.now, tokens: turn.tokens)
        if let revocations = turn.revocations {
            Removals.apply(revocations, in: &running.room.state)
        }
        finishChange(of: running, since: nil, in: &turn)
    }

    /// Stops running a room and returns its newest state, committed or not, as a copy.
    ///
    /// - Parameter validated: the latest view in which its holders are known to have held it.
    /// - Returns: nil if the room is superseded. It may have ended, and the copy would bring it back.
    mutating func stop(
        _ running: ReplicatedRoom, validated: UInt64, in turn: inout RoomsTurn
    ) -> HeldCopy? {
        let code = running.code
        let revision = running.room.state.audience.newestRevision
        running.excuse(now: turn.now)
        running.notePause(in: &turn)
        let copy = HeldCopy(
            epoch: running.replication.epoch, revision: revision,
            holders: running.replication.holders, validated: validated,
            record: running.room.record(at: turn.now))
        turn.players -= running.room.metrics().players
        turn.heldSeats -= running.room.metrics().heldSeats
        turn.counters[.roomsGivenAway] += 1
        remove(code)
        return running.isSuperseded ? nil : copy
    }

    /// Ends a room and tells its other holders to drop their copies.
    private mutating func end(_ running: ReplicatedRoom, in turn: inout RoomsTurn) {
        let code = running.code
        invariant(!running.room.owesSite(), "a room ends only after its result is stored")
        // The last frames of a room that is over need no successor's acknowledgement.
        running.room.state.audience.release(through: .max, into: &turn.effects)
        remove(code)
        turn.counters[.roomsEnded] += 1
        running.matches.commit(through: .max, into: &turn.counters)
        let isInMatch = running.room.metrics().isInMatch
        let isAbandoned = isInMatch && running.room.state.site?.closing != .timeLimit
        if isInMatch { turn.counters[isAbandoned ? .matchesAbandoned : .matchesCompleted] += 1 }
        turn.note(code, .ended(isAbandoned ? .abandoned : .over))
        dropCopies(of: running, in: &turn)
    }

    /// Ends a room that the store contradicts. Its players see nothing more of it.
    mutating func discard(_ running: ReplicatedRoom, in turn: inout RoomsTurn) {
        running.sendSessionsAway(in: &turn)
        _ = stop(running, validated: 0, in: &turn)
        turn.note(running.code, .ended(.contradicted))
        turn.counters[.roomsGivenAway] -= 1
        turn.counters[.roomsEnded] += 1
        dropCopies(of: running, in: &turn)
    }

    private mutating func dropCopies(of running: ReplicatedRoom, in turn: inout RoomsTurn) {
        let code = running.code
        let epoch = running.replication.epoch
        recordEnd(of: code, epoch: epoch, in: &turn)
        let others = Set(running.replication.holders.dropFirst())
            .union(running.replication.formerHolders)
        for other in others.sorted() { turn.send(.drop(code, epoch: epoch), to: other) }
    }

    /// Ends the room whose players have been away for the longest time, if a room has none present.
    ///
    /// - Parameter onlyFinished: whether only the room of a site's finished match may end.
    /// - Returns: whether there is one.
    @discardableResult
    mutating func endLongestAbandoned(onlyFinished: Bool = false, in turn: inout RoomsTurn) -> Bool
    {
        var longest: (since: Instant, code: RoomCode)?
        // A room that waits for its successor may run on another server by now.
        for code in abandoned {
            guard let running = all[code], running.pendingSince == nil else { continue }
            var since = running.room.expiry.overSince
            if !onlyFinished {
                // The room of a finished match that is closed holds no seat.
                guard running.room.state.site?.placed == nil,
                    running.room.state.site?.closing == nil,
                    // A site would refund this match.
                    running.room.state.terms == nil || !running.room.state.position.isRunning
                else { continue }
                since = running.room.occupancy.abandonedSince
            }
            guard let since else { continue }
            if let longest, (longest.since, longest.code.number) < (since, code.number) { continue }
            longest = (since, code)
        }
        guard let longest else { return false }
        change(longest.code, in: &turn) { room, _ in
            room.end("this room has ended: its players are gone, and the server is full")
        }
        return true
    }

    /// Remembers the end of a room, which may have run on another server.
    mutating func recordEnd(of code: RoomCode, epoch: UInt64, in turn: inout RoomsTurn) {
        ended.add(code, epoch: epoch, at: turn.now)
    }

    private mutating func remove(_ code: RoomCode) {
        if let running = all.removeValue(forKey: code) {
            running.hasStopped = true
            gauges.replace(&running.gauges, by: RoomGauges())
        }
        abandoned.remove(code)
        unreplicated.remove(code)
        timers.forget(code)
        store.stopped(code)
    }

    // MARK: Changes

    mutating func change(
        _ code: RoomCode, in turn: inout RoomsTurn, _ body: (inout Room, inout SplitMix64) -> Void
    ) {
        guard let running = all[code], !running.room.hasEnded else { return }
        let before = running.room.metrics()
        running.excuse(now: turn.now)
        running.room.begin(at: turn.now, tokens: turn.tokens)
        body(&running.room, &generator)
        finishChange(of: running, since: before, in: &turn)
        guard running.hasStarvedTimer(now: turn.now) else { return }
        let after = running.room.metrics()
        running.room.begin(at: turn.now, tokens: turn.tokens)
        running.room.advance(using: &generator)
        finishChange(of: running, since: after, in: &turn)
    }

    /// Does everything that follows from a change of a room.
    private mutating func finishChange(
        of running: ReplicatedRoom, since before: RoomMetrics?, in turn: inout RoomsTurn
    ) {
        let wasInMatch = (before ?? running.room.metrics()).isInMatch
        let isSound = running.room.finishOrAbort(
            reportsResults: store.reportsResults, using: &generator, effects: &turn.effects)
        if !isSound {
            turn.counters[.roomsBroken] += 1
            turn.counters[.matchesLost] += wasInMatch ? 1 : 0
        }
        let after = running.room.metrics()
        let versions = before.map { isSound ? after.version - $0.version : 0 } ?? 0
        turn.counters[.commits] += Int(versions % Restoration.versionStep)
        if versions >= Restoration.versionStep, after.isInMatch {
            turn.counters[.roomsDealtAnew] += 1
        }
        turn.players += after.players - (before?.players ?? 0)
        turn.heldSeats += after.heldSeats - (before?.heldSeats ?? 0)
        invariant(turn.players <= turn.heldSeats, "each player holds a seat")
        if after.players == 0 {
            abandoned.insert(running.code)
        } else if before?.players == 0 {
            abandoned.remove(running.code)
        }
        if after.isInMatch != wasInMatch, isSound {
            running.matches.record(
                isStart: after.isInMatch, in: running.room.state.audience.revision + 1)
        }
        if running.room.hasEnded {
            running.gate.ended(&running.room.state)
            abandoned.remove(running.code)
            running.room.state.audience.markChanged()
            markChanged(running)
        } else {
            markChanged(running)
            timers.schedule(running.code, at: running.nextDeadline)
        }
    }

    /// Removes the sessions of a gateway whose link has ended.
    mutating func lose(_ gateway: GatewayID, on node: NodeID?, in turn: inout RoomsTurn) {
        let affected = sorted {
            $0.room.state.audience.connections.contains { $0.gateway == gateway }
        }
        for (index, running) in affected.enumerated() {
            if let node { turn.note(running.code, .interrupted(.balancerLost(node))) }
            // Thousands of waits that end together would delay the moves of all other rooms.
            let start =
                turn.now
                + .milliseconds(
                    Int64(index / 8 * 10) % RoomSettings.absenceSpreadMax.wholeMilliseconds)
            change(running.code, in: &turn) { room, _ in
                room.state.audience.lose(gateway, now: start)
            }
        }
    }

    /// Runs the timers that are due.
    mutating func runTimers(in turn: inout RoomsTurn) {
        let now = turn.now
        var budget = Self.timersPerTurnMax
        while budget > 0, let code = timers.popDue(at: now) {
            budget -= 1
            guard let running = all[code] else { continue }
            if running.pendingSince != nil {
                running.announceLongPause(in: &turn)
                markChanged(running)
            } else if !running.isMarkedChanged, (running.plannedDeadline ?? .never) > now {
                // Each move leaves up to two outdated timers: for its pause notice and its turn.
                timers.schedule(code, at: running.plannedDeadline)
            } else {
                change(code, in: &turn) { room, generator in
                    room.advance(using: &generator)
                }
            }
        }
        if budget < Self.timersPerTurnMax {
            skipOutdatedTimers(until: now + RoomSettings.pauseNoticeDelay, countMax: budget)
        }
    }

    /// Otherwise each move would wake a quiet server twice more.
    private mutating func skipOutdatedTimers(until end: Instant, countMax: Int) {
        for _ in 0..<countMax {
            guard let (deadline, code) = timers.first, deadline <= end, let running = all[code],
                running.pendingSince == nil, !running.isMarkedChanged,
                (running.plannedDeadline ?? .never) > deadline
            else { return }
            _ = timers.popDue(at: deadline)
            timers.schedule(code, at: running.plannedDeadline)
        }
    }

    // MARK: Replication

    /// Has the room replicated at the end of the turn.
    mutating func markChanged(_ running: ReplicatedRoom) {
        guard !running.isMarkedChanged else { return }
        running.isMarkedChanged = true
        changed.append(running)
    }

    /// The same for one of many rooms. Unless its players wait, it may be left to a later turn.
    mutating func markChangedSoon(_ running: ReplicatedRoom) {
        if changed.count < Self.idleCopiesPerTurnMax || running.pendingSince != nil {
            markChanged(running)
        } else {
            postponed.append(running)
        }
    }

    mutating func continuePostponed() {
        while changed.count < Self.idleCopiesPerTurnMax, let running = postponed.popLast() {
            // A move may have had the room copied meanwhile.
            if !running.isSettled { markChanged(running) }
        }
    }

    /// Replicates every room that changed in this turn.
    mutating func replicateChanges(in turn: inout RoomsTurn) {
        guard !changed.isEmpty else { return }
        var next = 0
        // A room that ends here is added again.
        while next < changed.count {
            let running = changed[next]
            next += 1
            running.isMarkedChanged = false
            let code = running.code
            guard !running.hasStopped else { continue }
            running.room.state.audience.closeRevision()
            running.excuse(now: turn.now)
            store.save(running, in: &turn)
            running.replicate(compressedBy: codec, in: &turn)
            if running.replication.isSafe, !unreplicated.isEmpty { unreplicated.remove(code) }
            gauges.replace(&running.gauges, by: RoomGauges(of: running))
            running.plannedDeadline = running.nextDeadline
            timers.schedule(code, at: running.plannedDeadline)
            if running.room.hasEnded {
                if running.isSettled { end(running, in: &turn) }
            } else if running.room.canEnd() {
                change(code, in: &turn) { _, _ in }
            }
        }
        changed.removeAll(keepingCapacity: true)
    }

    /// Continues a room under the epoch of the current view, with the holders that it names.
    mutating func beginEpoch(of running: ReplicatedRoom, in cluster: ClusterStatus) {
        let old = running.replication
        invariant(old.epoch < cluster.map.number, "the epochs of a room rise")
        let former =
            cluster.map.holders(of: running.code) == old.holders ? [] : old.holders.dropFirst()
        running.replication = RoomReplication(
            of: running.code, in: cluster,
            awaited: old.awaited.union(former).filter { cluster.map.contains($0) },
            formerHolders: old.formerHolders.union(former), committed: old.committed,
            pendingSince: old.pendingSince)
        unreplicated.insert(running.code)
        // The same state is a new revision under the new epoch.
        running.room.state.audience.markChanged()
        markChangedSoon(running)
    }

    /// Handles a successor's acknowledgement of a copy.
    mutating func acknowledged(
        _ code: RoomCode, epoch: UInt64, revision: UInt64, by successor: ServerInstance,
        in turn: inout RoomsTurn
    ) {
        guard let running = all[code], running.replication.epoch == epoch else { return }
        running.acknowledged(by: successor, revision: revision, in: &turn)
        markChanged(running)
    }

    /// Reports the free seats and the pools' matches again, for a lobby that may lack them.
    func announceVacancies(in turn: inout RoomsTurn) {
        for running in sorted(where: { $0.room.announcedVacancy?.hasSeats == true }) {
            guard let vacancy = running.room.announcedVacancy else { continue }
            turn.effects.append(vacancy.report(of: running.room.state))
        }
        for running in sorted(where: { !$0.room.announcedUsers.isEmpty }) {
            turn.effects.append(.poolMatch(running.code, users: running.room.announcedUsers))
        }
    }

    /// Sends a notice to every session in every room.
    mutating func announce(_ notice: [UInt8], in turn: inout RoomsTurn) {
        for running in sorted() {
            change(running.code, in: &turn) { room, _ in
                room.state.audience.send(notice, to: room.state.audience.connections)
            }
        }
    }
}
