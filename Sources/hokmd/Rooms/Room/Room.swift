public import Game
internal import Link
internal import PlayerProtocol

/// One table with its players and spectators, as a state machine without I/O.
///
/// Every frame for players goes through the outbox with the revision that it shows, and is released
/// when that revision is committed.
struct Room {
    let code: RoomCode
    let settings: RoomSettings
    /// Distinguishes this room from a later one with the same code.
    let instance: UInt64
    var table: Table
    var members: [RoomMember] = []
    var tokens = InlineArray<4, SeatTokensIssued>(repeating: SeatTokensIssued())
    /// The session that has each seat, or had it last.
    var seatSessions = InlineArray<4, SeatSession?>(repeating: nil)
    /// Sessions with a seat whose connection was lost, and for which the room still waits.
    var absent: [AbsentSession] = []
    var outbox = Outbox()
    /// Counts the states that are sent to successors.
    var revision: UInt64 = 0
    /// Whether the state has changed since this revision in a way that successors need.
    var isDirty = false
    var botTurn: BotTurn?
    var botFill: BotFillTimer
    var expiry: RoomExpiry
    /// As of the end of the latest change.
    var occupancy = Occupancy()
    var hasEnded = false
    /// The free seats that the lobby was told last; nil if this server has told it nothing yet.
    var announcedVacancy: Int?
    /// Set at level 2.
    var attendance: Attendance?
    /// Set at level 2, where a timer or another player's input can cause a new token.
    private(set) var guestTokens: GuestTokens?

    init(_ identity: TableIdentity, settings: RoomSettings, now: Milliseconds) {
        self.init(Table(identity: identity), settings: settings, now: now)
    }

    init(_ table: Table, settings: RoomSettings, now: Milliseconds) {
        code = table.identity.room
        self.settings = settings
        instance = table.instance
        self.table = table
        attendance = table.position.company == nil ? nil : Attendance()
        botFill = BotFillTimer(table.identity.options, now: now)
        expiry = RoomExpiry(desertedSince: now)
    }

    /// Passes the server's present keys and time. Called before each change.
    mutating func use(_ sealer: SeatTokens, wallClock: UInt64) {
        if attendance != nil { guestTokens = GuestTokens(sealer: sealer, wallClock: wallClock) }
    }

    /// The time until the rematch, while its countdown runs.
    func startsIn(at now: Milliseconds) -> Milliseconds? {
        attendance?.rematchAt.map { max(0, $0 - now) }
    }

    /// People who hold a seat, connected or not.
    var playerCount: Int {
        table.position.seats.indices.count { table.position.seats[$0]?.isBot == false }
    }

    /// The member with this session.
    func member(_ gateway: GatewayID, _ session: SessionID) -> RoomMember? {
        members.first(gateway, session)
    }

    mutating func put(_ frame: RoomFrame, to gateway: GatewayID) {
        outbox.put(frame, to: gateway, at: isDirty ? revision + 1 : revision)
    }

    /// Applies an action and sends each member the events that he may see.
    mutating func commit(
        _ action: Action, by seat: Seat, now: Milliseconds
    ) throws(RuleViolation) {
        let events = try table.apply(action, by: seat, at: now)
        isDirty = true
        guard attendance != nil else { return broadcast(events, level: 1, startsIn: nil) }
        attendance?.observe(table.position, now: now)
        for case .deal in events { attendance?.late.beginHand() }
        if case .change(let change) = action { announceSeats(after: change) }
        for level in 1...2 where members.contains(where: { $0.level == level }) {
            broadcast(events, level: level, startsIn: startsIn(at: now))
        }
    }

    /// Encodes the events once for each distinct audience, with one frame for each gateway.
    private mutating func broadcast(_ events: [Event], level: Int, startsIn: Milliseconds?) {
        let version = table.version
        let privateSeats = events.compactMap { $0.privateSeat }
        // Usually no member is removed, and then the array is not copied.
        var publicAudience = members
        for member in members {
            let isPrivate = member.seat.map { privateSeats.contains($0) } ?? false
            guard isPrivate || member.level != level else { continue }
            publicAudience.removeAll { $0 == member }
            if member.level == level,
                let message = EventFrame.json(
                    events, version: version, for: member.viewer, level: level)
            {
                put(
                    .output([member.session], version: version, message: message),
                    to: member.gateway)
            }
        }
        guard !publicAudience.isEmpty,
            let message = EventFrame.json(
                events, version: version, for: .spectator, level: level, startsIn: startsIn)
        else { return }
        send(message, version: version, to: publicAudience)
    }

    /// Sends a message to these members, with one frame for each gateway.
    ///
    /// - Parameter version: the table's version after the events in the message.
    mutating func send(_ message: [UInt8], version: UInt64? = nil, to members: [RoomMember]) {
        members.forEachGateway { gateway, sessions in
            put(.output(sessions, version: version, message: message), to: gateway)
        }
    }

    /// Ends the room: its members receive a notice and their sockets close.
    mutating func end(_ notice: String) {
        dismiss(ServerMessage.notice(notice)) { _ in true }
        hasEnded = true
    }

    /// Sends some members a last message and closes their sockets.
    mutating func dismiss(_ message: [UInt8], where isDismissed: (RoomMember) -> Bool) {
        // The frames wait for the commit of the change that causes them.
        isDirty = true
        let dismissed = members.filter(isDismissed)
        send(message, to: dismissed)
        for member in dismissed { put(.close(member.session, .left), to: member.gateway) }
        members.removeAll(where: isDismissed)
    }
}

extension Table {
    /// The instance number of the table's first match, which identifies the room.
    public var instance: UInt64 {
        (position.company?.playing(match: 1).identity ?? identity).instance
    }
}

extension TableIdentity {
    /// A number that identifies this table and reveals nothing about its secret.
    public var instance: UInt64 {
        secret.subkey(Self.instanceSubkey).bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// Far above the number of any hand: hands use the subkeys of their numbers.
    private static let instanceSubkey = 1 << 20
}
