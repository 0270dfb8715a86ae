public import Core
public import Game
public import Gossip
public import Link
public import PlayerProtocol
public import RoomMessages

/// Assigns seats to players who ask for any table, as a state machine without I/O. It runs on the
/// server that owns the key `lobby`.
///
/// A player gets a seat at the waiting public table that needs the fewest players, else at a running
/// one if the player accepts that, else at a new one on the server with the most free capacity.
/// When all servers are full, players wait in a queue and are told their position. A player who
/// finds his seat taken keeps his place in the queue. The queue is not replicated: gateways ask
/// again for each player without an answer.
///
/// Only tables in the region of the player's gateway count, while that region has free seats.
public struct Lobby {
    private struct WaitingPlayer {
        var gateway: GatewayID
        /// The region of the gateway; empty if it has none.
        var region: String
        var session: SessionID
        var preferences: QuickPreferences
        /// The `quick` that has not been answered yet.
        var id: Int64?
        /// Increases with each new player, and orders the queue.
        var ticket: UInt64
        /// The position that the player was told last.
        var position: Int?
    }

    private struct Reservation {
        var room: RoomCode
        /// The player with his place in the queue, in case the seat is taken.
        var player: WaitingPlayer
    }

    private struct Vacancy {
        /// The free seats that the room's server reported, or all seats of a room that is not open yet.
        var free = Seat.all.count
        /// How many of these are reserved for players who are on their way.
        var reserved = 0
        /// Whether the room's server reported it; a new room is not open yet.
        var isOpen = false
        /// The server that runs the room, or will open it.
        var owner: NodeID?
        /// For a room that is not open yet: whether its players asked for a short match.
        var isShort = false
    }

    /// In the order of their tickets.
    private var waiting: [WaitingPlayer] = []
    private var lastTicket: UInt64 = 0
    private var vacancies: [RoomCode: Vacancy] = [:]
    private var tables = OpenTables()
    /// The reserved seats.
    private var reservations: [SessionID: Reservation] = [:]
    private var placement = RoomPlacement()

    /// More players are refused with `overloaded`: each change of the queue is sent to all of them.
    public static let waitingMax = 5_000

    public init() {}

    public var queueLength: Int { waiting.count }

    /// The tables that players can choose from.
    var listing: [OpenTable] { tables.best(OpenTable.listedMax, where: isReachable) }

    /// Installs a newer view. Players are no longer sent to a room whose owner changes: the room
    /// may have been lost with its former owner, and would be opened a second time. The new owner
    /// reports its free seats.
    public mutating func install(_ view: View) {
        placement.install(view)
        for (room, vacancy) in vacancies where vacancy.owner != owner(of: room) { close(room) }
        tables.removeAll { [placement] in
            $0.owner != placement.owner(of: PlacementKey(code: $0.table.code.number))
        }
    }

    /// Updates the load of a server. It does not include the players who are on their way there.
    public mutating func record(_ load: NodeReport.Load, of node: NodeID) {
        placement.update(load, of: node)
        for reservation in reservations.values where owner(of: reservation.room) == node {
            placement.takeSeat(at: node)
        }
    }

    /// Handles a player who asks for a seat. A player who waits already keeps his place. One who
    /// was sent to a room and asks again was refused there, and gets his former place back.
    ///
    /// - Parameter wasFull: whether the room's server refused him because it is full.
    /// - Returns: the frames to send, in order.
    public mutating func seek(
        _ session: SessionID, of gateway: GatewayID, id: Int64?, wasFull: Bool = false,
        region: String = "", preferences: QuickPreferences = QuickPreferences(),
        using generator: inout some RandomNumberGenerator
    ) -> [LobbyEffect] {
        guard !waiting.contains(where: { $0.session == session && $0.gateway == gateway }) else {
            return []
        }
        if let reservation = reservations[session] {
            release(session)
            // No other player is sent there until the room reports free seats.
            if !wasFull {
                close(reservation.room)
            } else if let owner = owner(of: reservation.room) {
                placement.markFull(owner)
            }
            var player = reservation.player
            player.gateway = gateway
            player.preferences = preferences
            player.id = id
            if id != nil { player.position = nil }
            let place = waiting.firstIndex { $0.ticket > player.ticket } ?? waiting.endIndex
            waiting.insert(player, at: place)
        } else {
            guard waiting.count < Self.waitingMax else {
                return [LobbyEffect(gateway, .refused(session, .overloaded))]
            }
            lastTicket += 1
            waiting.append(
                WaitingPlayer(
                    gateway: gateway, region: region, session: session, preferences: preferences,
                    id: id, ticket: lastTicket))
        }
        return assignSeats(using: &generator)
    }

    /// Gives a place in the queue to the client's new session, and closes the former one.
    mutating func replace(
        _ former: SessionID, by session: SessionID, of gateway: GatewayID, id: Int64?,
        region: String
    ) -> [LobbyEffect] {
        guard let place = waiting.firstIndex(where: { $0.session == former }) else {
            return [LobbyEffect(gateway, .refused(session, .badToken))]
        }
        let old = waiting[place]
        waiting[place] = WaitingPlayer(
            gateway: gateway, region: region, session: session, preferences: old.preferences,
            id: id, ticket: old.ticket)
        var effects = [LobbyEffect(old.gateway, .close(former, .takenOver))]
        announcePositions(&effects)
        return effects
    }

    /// Handles a player who has taken or given up his reserved seat. The room's report of its free
    /// seats came before.
    public mutating func arrived(_ session: SessionID) {
        release(session)
    }

    /// Handles a player who stops waiting, or does not go to the room that he was sent to.
    public mutating func abandon(
        _ session: SessionID, of gateway: GatewayID,
        using generator: inout some RandomNumberGenerator
    ) -> [LobbyEffect] {
        waiting.removeAll { $0.session == session && $0.gateway == gateway }
        release(session)
        return assignSeats(using: &generator)
    }

    /// Handles the loss of a gateway, with all its waiting players.
    public mutating func lost(
        _ gateway: GatewayID, using generator: inout some RandomNumberGenerator
    ) -> [LobbyEffect] {
        for (session, reservation) in reservations where reservation.player.gateway == gateway {
            release(session)
        }
        guard waiting.contains(where: { $0.gateway == gateway }) else { return [] }
        waiting.removeAll { $0.gateway == gateway }
        return assignSeats(using: &generator)
    }

    /// Closes the lobby because another server has it now. The waiting players ask there.
    public mutating func close() -> [LobbyEffect] {
        defer {
            waiting = []
            vacancies = [:]
            reservations = [:]
            tables = OpenTables()
        }
        return waiting.map { LobbyEffect($0.gateway, .moved($0.session)) }
    }

    /// Handles a server's report that a public room has this many free seats; 0 if it needs no
    /// players.
    public mutating func update(
        _ room: RoomCode, freeSeats: Int, table: OpenTable? = nil, by owner: NodeID,
        using generator: inout some RandomNumberGenerator
    ) -> [LobbyEffect] {
        tables[room] = table.map { OpenTables.Entry(table: $0, owner: owner) }
        var vacancy = vacancies[room] ?? Vacancy()
        vacancy.free = freeSeats
        vacancy.isOpen = true
        vacancy.owner = owner
        store(vacancy, room)
        return assignSeats(using: &generator)
    }

    /// Handles the loss of the connection to a server. It reports its rooms again on the next one.
    public mutating func lost(_ server: NodeID) {
        placement.markFull(server)
        for room in vacancies.keys where owner(of: room) == server { close(room) }
        tables.removeAll { $0.owner == server }
    }

    /// Assigns the free seats, and tells the other players their position if it has changed.
    public mutating func assignSeats(
        using generator: inout some RandomNumberGenerator
    ) -> [LobbyEffect] {
        var effects: [LobbyEffect] = []
        announcePositions(&effects)
        var seated = 0
        for player in waiting {
            guard let room = nextRoom(for: player, using: &generator) else { break }
            var vacancy =
                vacancies[room]
                ?? Vacancy(owner: owner(of: room), isShort: player.preferences.isShort)
            if tables[room]?.table.isRunning == true {
                vacancy.free = 0
                vacancy.isOpen = true
            }
            vacancy.reserved += 1
            vacancies[room] = vacancy
            reservations[player.session] = Reservation(room: room, player: player)
            effects.append(
                LobbyEffect(
                    player.gateway, .matched(player.session, room, isNew: !vacancy.isOpen)))
            seated += 1
        }
        guard seated > 0 else { return effects }
        waiting.removeFirst(seated)
        announcePositions(&effects)
        return effects
    }

    /// Nil if all servers are full.
    private mutating func nextRoom(
        for player: WaitingPlayer, using generator: inout some RandomNumberGenerator
    ) -> RoomCode? {
        guard placement.hasSeats else { return nil }
        let region = player.region
        let preferences = player.preferences
        let required = !region.isEmpty && placement.hasSeats(in: region) ? region : nil
        guard
            let best = waitingRoom(for: preferences, in: required)
                ?? runningRoom(for: preferences, in: required)
        else {
            return placement.newRoom(in: region, using: &generator) { _, isFull in !isFull }
        }
        if let owner = owner(of: best) { placement.takeSeat(at: owner) }
        return best
    }

    private func waitingRoom(for preferences: QuickPreferences, in region: String?) -> RoomCode? {
        let open = vacancies.filter { room, vacancy in
            guard vacancy.free > vacancy.reserved,
                region == nil || vacancy.owner.flatMap(placement.region) == region
            else { return false }
            // The first player to arrive opens a room, and so decides its target.
            guard vacancy.isOpen else { return vacancy.isShort == preferences.isShort }
            return preferences.accepts(target: tables[room]?.table.target ?? .max)
        }
        guard let best = fullest(of: open) else { return nil }
        return hasSeat(best) ? best : fullest(of: open.filter { hasSeat($0.key) })
    }

    private func runningRoom(for preferences: QuickPreferences, in region: String?) -> RoomCode? {
        guard preferences.acceptsRunning else { return nil }
        return tables.best(1) { entry in
            let table = entry.table
            return table.isRunning && table.seats > (vacancies[table.code]?.reserved ?? 0)
                && preferences.accepts(target: table.target)
                && (region == nil || placement.region(of: entry.owner) == region)
                && isReachable(entry)
        }.first?.code
    }

    /// Whether the server that reported a table still runs it, and takes players.
    private func isReachable(_ entry: OpenTables.Entry) -> Bool {
        entry.owner == owner(of: entry.table.code) && !placement.isFull(entry.owner)
    }

    /// The lowest code wins a tie, so that equal inputs give equal results.
    private func fullest(of rooms: [RoomCode: Vacancy]) -> RoomCode? {
        rooms.min {
            ($0.value.free - $0.value.reserved, $0.key.number)
                < ($1.value.free - $1.value.reserved, $1.key.number)
        }?.key
    }

    private func owner(of room: RoomCode) -> NodeID? {
        placement.owner(of: PlacementKey(code: room.number))
    }

    private func hasSeat(_ room: RoomCode) -> Bool {
        owner(of: room).map { !placement.isFull($0) } ?? false
    }

    /// Releases a player's reserved seat.
    private mutating func release(_ session: SessionID) {
        guard let room = reservations.removeValue(forKey: session)?.room,
            var vacancy = vacancies[room]
        else { return }
        vacancy.reserved -= 1
        store(vacancy, room)
    }

    /// Sends no player to the room until its server reports free seats.
    private mutating func close(_ room: RoomCode) {
        tables[room] = nil
        guard let vacancy = vacancies[room] else { return }
        store(
            Vacancy(free: 0, reserved: vacancy.reserved, isOpen: true, owner: owner(of: room)), room
        )
    }

    /// Stores a vacancy, or forgets it if the room is full or will not be opened.
    private mutating func store(_ vacancy: Vacancy, _ room: RoomCode) {
        let isOver = vacancy.reserved == 0 && (vacancy.free == 0 || !vacancy.isOpen)
        vacancies[room] = isOver ? nil : vacancy
    }

    private mutating func announcePositions(_ effects: inout [LobbyEffect]) {
        for index in waiting.indices where waiting[index].position != index + 1 {
            effects.append(
                LobbyEffect(
                    waiting[index].gateway,
                    .queued(waiting[index].session, id: waiting[index].id, position: index + 1)))
            waiting[index].position = index + 1
            waiting[index].id = nil
        }
    }
}

/// A frame from the lobby to a gateway.
public struct LobbyEffect: Equatable, Sendable {
    public var gateway: GatewayID
    public var frame: RoomFrame

    public init(_ gateway: GatewayID, _ frame: RoomFrame) {
        self.gateway = gateway
        self.frame = frame
    }
}
