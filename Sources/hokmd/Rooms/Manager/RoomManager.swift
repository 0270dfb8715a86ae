internal import Core
public import Game
public import Link
public import PlayerProtocol

/// All rooms of a server, as a state machine without I/O.
///
/// Frames, views and the time go in. The caller ends each turn with `endTurn`, then carries out the
/// effects in `turn.effects` and calls `advance` at `nextDeadline`. No frame for a player is
/// released before the room's successors hold the state that it shows.
///
/// `Replication` keeps copies of each room on other servers. `Failover` handles lost servers and
/// newer views, and continues rooms from their copies. `Durability` stores rooms on disks.
/// `Site` takes a site's orders and stores results.
public struct RoomManager {
    let settings: RoomSettings
    let newSecret: @Sendable () -> Seed
    /// The time and the effects of the current turn.
    var turn: RoomsTurn
    var rooms: RunningRooms

    /// This server; nil if it is not part of a cluster. No view is awaited then, and the properties
    /// below stay empty.
    public internal(set) var instance: ServerInstance?
    public internal(set) var map: ServerMap
    var copies = CopyStore()
    var replicationState = ReplicationState()
    var peers = PeerStatus()
    var takeovers = Takeovers()
    var history: ViewHistory
    var deferred = DeferredFrames()
    var restorer = Restorer()
    var desk = SiteDesk()
    private var overload = OverloadGate()
    /// The instance numbers of the rooms that `roomsVanished` has counted.
    var vanished: Set<UInt64> = []

    /// - Parameters:
    ///   - instance: this server in its cluster; nil outside of one.
    ///   - replicas: how many servers hold each room.
    ///   - wasSingleNode: whether no other server was in any view before this instance started.
    ///   - seed: for the bots' random choices; no secret depends on it.
    ///   - newSecret: returns 32 unpredictable bytes for each new room.
    public init(
        settings: RoomSettings, tokens: SeatTokens, instance: ServerInstance? = nil,
        replicas: Int = 2, wasSingleNode: Bool = false, seed: UInt64,
        newSecret: @escaping @Sendable () -> Seed
    ) {
        self.settings = settings
        self.instance = instance
        self.newSecret = newSecret
        turn = RoomsTurn(
            tokens: tokens, durability: settings.durability, failoverTimesMax: settings.capacity)
        rooms = RunningRooms(seed: seed, isClustered: instance != nil)
        map = ServerMap(replicas: replicas)
        history = ViewHistory(wasSingleNode: wasSingleNode)
    }

    // MARK: Metrics

    public var counters: RoomCounters { turn.counters }
    public var roomCount: Int { rooms.all.count }
    /// Copies of rooms that other servers run or will run.
    public var copyCount: Int { copies.count }
    /// Rooms that no other server has a copy of.
    public var unreplicatedCount: Int { rooms.gauges.unreplicated }
    public var pausedCount: Int { rooms.gauges.paused }
    public var pausedPlayerCount: Int { rooms.gauges.pausedPlayers }
    public var spectatorCount: Int { rooms.gauges.spectators }
    var isOverloaded: Bool { overload.isClosed }
    /// Whether this server can stop without taking a room or a copy along.
    public var holdsNothing: Bool { rooms.all.isEmpty && copies.isEmpty }
    /// Seats that players can take before the server is full.
    public var freeCapacity: Int { max(0, settings.capacity - counters.players) }

    /// Servers that drain according to gossip.
    var draining: Set<ServerInstance> { peers.draining }

    /// Whether this node sees a majority of the voters. Without one, the other servers may have
    /// installed newer views.
    public var seesMajority: Bool {
        get { peers.seesMajority }
        set {
            guard newValue != peers.seesMajority else { return }
            peers.seesMajority = newValue
            turn.feed.lease.loseMajority()
            restorer.requestReview()
        }
    }

    // MARK: Turns

    public var nextDeadline: Milliseconds? {
        var next =
            takeovers.queue.isEmpty && rooms.postponed.isEmpty ? rooms.nextDeadline : turn.now
        func consider(_ time: Milliseconds?) {
            if let time { next = min(next ?? time, time) }
        }
        consider(takeovers.giveUpDeadline)
        consider(history.awaitedUntil)
        // Before the first turn both times are `.min`, from which a caller can't subtract.
        consider(restorer.deadline.map { max($0, turn.now, 0) })
        consider(desk.deadline)
        consider(turn.feed.deadline)
        consider(turn.feed.lease.deadline)
        return next
    }

    /// Does everything that is due.
    public mutating func advance(to now: Milliseconds) {
        continueFailover(now: now)
        runTimers(now: now)
    }

    /// Does what is due, except `continueFailover`.
    mutating func runTimers(now: Milliseconds) {
        turn.advance(to: now)
        if history.endWait(now: turn.now) { decideTakeovers() }
        advanceDurability()
        if desk.deadline ?? .max <= turn.now { reviewSite() }
        giveUpExpiredTakeovers()
        rooms.runTimers(in: &turn)
    }

    /// Ends a turn: replicates the rooms that changed, and announces the view as replicated once it
    /// is.
    public mutating func endTurn() {
        rooms.replicateChanges(in: &turn)
        while turn.feed.hasWork {
            flushRecords()
            rooms.replicateChanges(in: &turn)
        }
        if desk.hasLedger || !turn.posting.isEmpty { postEvents() }
        announceReplicatedView()
    }

    /// Returns how long each failover since the last call took, from the loss of a room's owner to
    /// the first commit on the next one.
    public mutating func takeFailoverTimes() -> [Milliseconds] { turn.takeFailoverTimes() }

    // MARK: Frames from gateways

    /// - Parameters:
    ///   - view: the number of the gateway's view; 0 if it always has the same one as this server.
    ///     Frames with a newer view wait until this server has installed it: the room may have
    ///     moved to another server and back since.
    ///   - wallClock: seconds since 1970.
    public mutating func receive(
        _ frame: GatewayFrame, from gateway: GatewayID, view: UInt64 = 0,
        now: Milliseconds, wallClock: UInt64
    ) {
        turn.advance(to: now)
        turn.tokens.wallClock = wallClock
        guard !isParked else { return }
        guard instance == nil || view <= map.number else {
            if !deferred.add(frame, from: gateway, view: view) {
                turn.send(.moved(frame.session), to: gateway)
            }
            return
        }
        handle(frame, from: gateway)
        hurryTakeover(for: frame)
    }

    /// Handles a frame that has just arrived, or that has waited for a view or for its room.
    mutating func handle(_ frame: GatewayFrame, from gateway: GatewayID) {
        switch frame {
        case .attach(let session, let id, let code, let attach, let profile):
            guard isOwner(of: code) else { return turn.send(.moved(session), to: gateway) }
            guard rooms[code] != nil || knowsAllCopies(of: code, isNew: attach.opensRoom) else {
                return waitForTakeover(frame, from: gateway, of: code)
            }
            let arrival = Arrival(gateway: gateway, session: session, id: id, profile: profile)
            handle(attach, of: arrival, in: code)
        case .input(let session, let id, let code, let index, let input):
            guard let sender = rooms[code]?.room.state.audience.connection(gateway, session) else {
                return handleInputWithoutConnection(frame, from: gateway)
            }
            turn.counters.inputs += 1
            rooms.change(code, in: &turn) { room, _ in
                Inputs.handle(input, id: id, index: index, from: sender, in: &room.state)
            }
        case .detach(let session, let code):
            takeovers.removeWaiting(session, for: code)
            rooms.change(code, in: &turn) { room, _ in
                Departures.detach(gateway, session, in: &room.state)
            }
        case .withdraw(let session, let code):
            takeovers.removeWaiting(session, for: code)
            turn.effects.append(.arrived(session))
            // The frame is not sent to the new owner: the seat that was left there times out.
            guard isOwner(of: code) else { return }
            guard rooms[code] != nil || knowsAllCopies(of: code) else {
                return waitForTakeover(frame, from: gateway, of: code)
            }
            rooms.change(code, in: &turn) { room, _ in Departures.withdraw(session, in: &room.state)
            }
        case .seek, .abandon, .echo:
            preconditionFailure("frames for the lobby must not be passed to RoomManager")
        }
    }

    private mutating func handleInputWithoutConnection(
        _ frame: GatewayFrame, from gateway: GatewayID
    ) {
        guard case .input(let session, let id, let code, let index, _) = frame else { return }
        if takeovers.hasWaiting(session, of: gateway, for: code) {
            return waitForTakeover(frame, from: gateway, of: code)
        }
        // In a cluster the room may have moved: the gateway resends the input after the next
        // rejoin.
        guard instance == nil else { return }
        // The room ended while the input was on its way. The gateway will receive the close too.
        turn.send(
            .acknowledged(
                session, index: index,
                message: id.map { ServerMessage.error(re: $0, .noSuchRoom) }), to: gateway)
    }

    /// Handles the loss of the connection to a gateway.
    public mutating func lost(_ gateway: GatewayID, now: Milliseconds) {
        turn.advance(to: now)
        deferred.removeAll(from: gateway)
        takeovers.removeWaiting(of: gateway)
        let affected = rooms.sorted {
            $0.room.state.audience.connections.contains { $0.gateway == gateway }
        }
        for (index, running) in affected.enumerated() {
            // Thousands of waits that end together would delay the moves of all other rooms.
            let start = turn.now + Milliseconds(index / 8 * 10) % RoomSettings.absenceSpreadMax
            rooms.change(running.room.state.code, in: &turn) { room, _ in
                room.state.audience.lose(gateway, now: start)
            }
        }
    }

    // MARK: Other events

    /// Sets how long frames wait for the event loop.
    mutating func setDelay(_ delay: Duration, now: Milliseconds) {
        overload.update(
            delay: delay, players: turn.counters.players, limit: settings.overload,
            now: Instant(nanoseconds: now * 1_000_000))
    }

    /// Uses the tokens of the cluster's new keys.
    public mutating func use(_ tokens: SeatTokens) {
        turn.tokens.sealer = tokens
    }

    /// Handles the move that a `findBotMove` effect asked for.
    public mutating func botMoved(
        _ action: Action, in code: RoomCode, at mark: TurnMark, now: Milliseconds
    ) {
        turn.advance(to: now)
        rooms.change(code, in: &turn) { room, _ in
            room.botMoved(action, at: mark)
        }
    }

    /// Reports the free seats of every public room that waits for players again, for a lobby that
    /// may not know them.
    public mutating func announceVacancies() {
        for running in rooms.sorted(where: { $0.room.announcedVacancy?.hasSeats == true }) {
            guard let vacancy = running.room.announcedVacancy else { continue }
            turn.effects.append(vacancy.report(of: running.room.state))
        }
    }

    /// Sends a notice to every session in every room.
    public mutating func announce(_ text: String, now: Milliseconds) {
        turn.advance(to: now)
        let message = ServerMessage.notice(text)
        for code in rooms.sortedCodes {
            rooms.change(code, in: &turn) { room, _ in
                room.state.audience.send(message, to: room.state.audience.connections)
            }
        }
    }
}

extension Attach {
    fileprivate var opensRoom: Bool {
        switch self {
        case .create, .matched: true
        case .quick(_, let isNew): isNew
        case .join, .resume, .watch, .rejoin: false
        }
    }
}
