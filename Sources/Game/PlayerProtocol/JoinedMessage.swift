public import Game
internal import JSON

/// The `joined` message: a client has a seat or watches, and gets the state of the table or the
/// events that it missed.
public struct JoinedMessage {
    /// The id of the request.
    public var re: Int64?
    public var room: RoomCode
    /// `nil` for a spectator.
    public var seat: Seat?
    public var token: String?
    /// The version of `state`, or the version after which the missed events follow.
    public var version: UInt64
    /// `nil` if the missed events follow instead.
    public var state: TableView?
    /// The time left for the current turn.
    public var remaining: Milliseconds?
    /// The host, the options and the finished hands.
    public var company: CompanyView?
    /// The ID of the match, if a site ordered it.
    public var ordered: String?
    package var link: TableLink?
    package var terms: TableTerms?

    public init(
        re: Int64?, room: RoomCode, seat: Seat?, token: String?, version: UInt64,
        state: TableView?, remaining: Milliseconds?
    ) {
        self.re = re
        self.room = room
        self.seat = seat
        self.token = token
        self.version = version
        self.state = state
        self.remaining = remaining
    }

    public func json() -> [UInt8] {
        var writer = JSONWriter(reserving: 768)
        writer.beginObject()
        writer.type("joined")
        if let re {
            writer.key("re")
            writer.int(re)
        }
        writer.key("room")
        writer.string(room.description)
        writer.seat("seat", seat)
        writer.key("token")
        if let token { writer.string(token) } else { writer.null() }
        writer.key("version")
        writer.int(version)
        // Clients may check this constant, which the published schema has.
        if company != nil { writer.number("level", 2) }
        if let ordered {
            writer.key("ordered")
            writer.string(ordered)
        }
        if let terms { writer.member("terms", encoding: terms) }
        if let link {
            writer.key("table")
            writer.string(link.description)
        }
        // The client's deadline is outdated if the room was paused or restored in the meantime.
        if company != nil, state == nil, let remaining {
            writer.key("deadline_ms")
            writer.int(remaining)
        }
        writer.key("resumed")
        writer.bool(state == nil)
        writer.key("state")
        if let state { write(state, to: &writer) } else { writer.null() }
        writer.endObject()
        return writer.bytes
    }

    private func write(_ state: TableView, to writer: inout JSONWriter) {
        writer.beginObject()
        writer.key("phase")
        writer.string(name(of: state.phase))
        let seats = Variant(state.house.rules).seats
        writer.key("seats")
        writer.beginArray()
        for seat in seats { write(state.seats[seat.index], to: &writer) }
        writer.endArray()
        writer.key("target")
        writer.int(state.target)
        writer.counts("score", state.score)
        writer.key("hand")
        writer.int(state.handNumber)
        writer.seat("hakem", state.hakem)
        writer.suit("trump", state.trump)
        writer.members(of: state.house, turn: state.turn)
        writer.cards("cards", state.cards)
        writer.key("counts")
        writer.beginArray()
        for seat in seats { writer.int(state.counts[seat.index]) }
        writer.endArray()
        writer.seat("turn", state.turn?.seat)
        writer.key("deadline_ms")
        if let remaining { writer.int(remaining) } else { writer.null() }
        writer.key("trick")
        writer.played(state.trick.played)
        writer.counts("tricks", state.tricks)
        writer.key("commitment")
        if let commitment = state.commitment {
            writer.hex(commitment.bytes)
        } else {
            writer.null()
        }
        // With `hand`, the mark of the turn: a client adds both to a move, so that it can send it
        // again.
        writer.key("ply")
        if let mark = state.turn?.mark { writer.int(mark.ply) } else { writer.null() }
        if let company { writer.members(of: company) }
        writer.endObject()
    }

    private func write(_ occupant: Occupant?, to writer: inout JSONWriter) {
        guard let occupant else { return writer.null() }
        writer.beginObject()
        writer.key("name")
        writer.string(occupant.name)
        writer.key("bot")
        writer.bool(occupant.isBot)
        writer.key("online")
        writer.bool(occupant.isOnline)
        if company != nil { writer.companyMembers(of: occupant) }
        writer.endObject()
    }

    private func name(of phase: TableView.Phase) -> String {
        switch phase {
        case .waiting: "waiting"
        case .choosingTrump: "choosing_trump"
        case .playing: "playing"
        case .over: "over"
        }
    }
}
