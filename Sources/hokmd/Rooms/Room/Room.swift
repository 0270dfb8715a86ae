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
    var hasEnded = false
    /// The free seats that the lobby was told last; nil if this server has told it nothing yet.
    var announcedVacancy: Int?

    init(_ identity: TableIdentity, settings: RoomSettings, now: Milliseconds) {
        code = identity.room
        self.settings = settings
        instance = identity.instance
        table = Table(identity: identity)
        botFill = BotFillTimer(identity.options, now: now)
        expiry = RoomExpiry(desertedSince: now)
    }

    /// People who hold a seat, connected or not.
    var playerCount: Int {
        Seat.all.count { table.position.seats[$0.index].map { !$0.isBot } ?? false }
    }

    /// The member with this session.
    func member(_ gateway: GatewayID, _ session: SessionID) -> RoomMember? {
        members.first { $0.session == session && $0.gateway == gateway }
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
        broadcast(events)
    }

    /// Encodes the events once for each distinct audience, with one frame for each gateway.
    private mutating func broadcast(_ events: [Event]) {
        let version = table.version
        var publicAudience: [RoomMember] = []
        for member in members {
            guard let seat = member.seat, events.contains(where: { $0.isPrivate(to: seat) }) else {
                publicAudience.append(member)
                continue
            }
            if let message = EventFrame.json(events, version: version, for: member.viewer) {
                put(
                    .output([member.session], version: version, message: message),
                    to: member.gateway)
            }
        }
        guard !publicAudience.isEmpty,
            let message = EventFrame.json(events, version: version, for: .spectator)
        else { return }
        send(message, version: version, to: publicAudience)
    }

    /// Sends a message to these members, with one frame for each gateway.
    ///
    /// - Parameter version: the table's version after the events in the message.
    mutating func send(_ message: [UInt8], version: UInt64? = nil, to members: [RoomMember]) {
        var rest = members[...]
        while let gateway = rest.first?.gateway {
            let sessions = rest.filter { $0.gateway == gateway }.map(\.session)
            put(.output(sessions, version: version, message: message), to: gateway)
            rest.removeAll { $0.gateway == gateway }
        }
    }

    /// Ends the room: its members receive a notice and their sockets close.
    mutating func end(_ notice: String) {
        send(ServerMessage.notice(notice), to: members)
        for member in members { put(.close(member.session, .left), to: member.gateway) }
        members = []
        hasEnded = true
    }
}

extension Event {
    /// Whether only this seat may see the event.
    fileprivate func isPrivate(to seat: Seat) -> Bool {
        visible(to: .spectator) == nil && visible(to: .seat(seat)) != nil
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
