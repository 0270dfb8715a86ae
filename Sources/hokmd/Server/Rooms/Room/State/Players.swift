internal import Core
internal import Game
internal import RoomMessages

/// Counts the players of a room from 1, in the order in which they sat down.
typealias PlayerNumber = Guest.Number

/// What a room stores about a human who has a seat, and does not show. The table has the rest:
/// name, picture, number, and whether the player is online.
struct Player {
    /// The key of the signed user, else the client's key, or else the ID of its first session.
    var key: UInt64
    var isReported = false
    /// Whether the lobby sent the player, to whom `Bots` has promised a full table.
    var awaitsBots = false
    /// When the connection was lost; nil while the player is online.
    var offlineSince: Instant?
    /// When the absence began, while a bot stands in and the seat is not open yet.
    var absentSince: Instant?
}

/// Which tokens of a seat are valid: those with the serial numbers `serial` and `serial + 1`.
///
/// A player gets the newer one, and the older one stays valid until the newer one is used, because
/// the answer may have been lost.
struct ValidTokens: Equatable {
    private(set) var serial: UInt32 = 0

    func accepts(_ other: UInt32) -> Bool { other == serial || other == serial + 1 }

    mutating func use(_ other: UInt32) -> Bool {
        guard accepts(other) else { return false }
        serial = other
        return true
    }
}

/// The players of a room by seat, with their sessions and tokens.
struct Players {
    struct Place {
        var player: Player?
        var tokens = ValidTokens()
        var inputs: InputLog?
    }

    /// A player who lost the seat by being offline before a match. The player's token gets it back
    /// while it is free.
    struct Lapsed {
        let seat: Seat
        let name: String
        let number: PlayerNumber
        let picture: UInt8
        let player: Player
        let tokens: ValidTokens
    }

    private(set) var places = InlineArray<4, Place>(repeating: Place())
    /// At most one for each seat.
    private(set) var lapsed: [Lapsed] = []
    private(set) var latestNumber: PlayerNumber = 0
    private(set) var creatorKey: UInt64 = 0
    /// The reports of the present change.
    var reports: [Report] = []

    init() {}

    init(
        places: InlineArray<4, Place>, lapsed: [Lapsed], latestNumber: PlayerNumber,
        creatorKey: UInt64
    ) {
        self.places = places
        self.lapsed = lapsed
        self.latestNumber = latestNumber
        self.creatorKey = creatorKey
    }

    subscript(seat: Seat) -> Player? {
        get { places[seat.index].player }
        set { places[seat.index].player = newValue }
    }

    /// Connected or not.
    var count: Int { places.indices.count { places[$0].player != nil } }

    /// Whether a clock of absence runs.
    var hasAbsent: Bool {
        places.indices.contains {
            places[$0].player?.offlineSince != nil || places[$0].player?.absentSince != nil
        }
    }

    func seats(where isIncluded: (Player) -> Bool) -> [Seat] {
        Seat.all.filter { self[$0].map(isIncluded) ?? false }
    }

    // MARK: Sessions

    func seat(of session: SessionID) -> Seat? {
        place(of: session).flatMap { places[$0].player == nil ? nil : Seat.all[$0] }
    }

    func inputs(of session: SessionID) -> InputLog? {
        place(of: session).flatMap { places[$0].inputs }
    }

    /// - Returns: false if the session has no seat.
    mutating func record(_ index: UInt64, isRefused: Bool, of session: SessionID) -> Bool {
        guard let place = place(of: session) else { return false }
        places[place].inputs?.record(index, isRefused: isRefused)
        return true
    }

    /// Gives the seat to a session that has one of its valid tokens.
    mutating func connect(_ session: SessionID, to seat: Seat, tokenSerial: UInt32) -> Bool {
        guard self[seat] != nil, places[seat.index].tokens.use(tokenSerial) else { return false }
        if places[seat.index].inputs?.session != session {
            places[seat.index].inputs = InputLog(session: session)
        }
        return true
    }

    private func place(of session: SessionID) -> Int? {
        places.indices.first { places[$0].inputs?.session == session }
    }

    // MARK: Seats, which `RoomState` changes together with the table

    mutating func add(_ player: Player, inputs: InputLog, on seat: Seat) -> PlayerNumber {
        invariant(self[seat] == nil, "a seat has one player")
        if latestNumber == 0 { creatorKey = player.key }
        latestNumber += 1
        places[seat.index].player = player
        places[seat.index].inputs = inputs
        return latestNumber
    }

    mutating func remove(_ seat: Seat) { places[seat.index] = Place() }

    /// A record may lack players who have got a token since. No later player must get the same token.
    mutating func skipTokens(_ count: UInt32) {
        latestNumber = min(latestNumber + count, Guest.numberMax)
    }

    mutating func rearrange(_ order: SeatOrder) { order.rearrange(&places) }

    mutating func rememberLapsed(_ seat: Seat, _ occupant: Occupant) {
        guard var player = self[seat], let guest = occupant.guest else { return }
        player.awaitsBots = false
        lapsed.removeAll { $0.seat == seat }
        lapsed.append(
            Lapsed(
                seat: seat, name: occupant.name, number: guest.number, picture: guest.picture,
                player: player, tokens: places[seat.index].tokens))
    }

    mutating func forgetLapsed(_ key: UInt64) { lapsed.removeAll { $0.player.key == key } }

    mutating func restore(_ former: Lapsed) {
        lapsed.removeAll { $0.seat == former.seat }
        places[former.seat.index] = Place(player: former.player, tokens: former.tokens)
    }

    mutating func beginMatch() {
        lapsed = []
        for seat in Seat.all { self[seat]?.awaitsBots = false }
    }

    // MARK: Clocks

    /// Starts and stops the clocks of absence that follow from the position.
    mutating func updateClocks(_ position: borrowing Position, now: Instant) {
        for index in places.indices {
            guard var player = places[index].player else { continue }
            // Limited as in the record, so that overdue timeouts fire in the same sequence on every server.
            let offlineSince = max(now - RoomSettings.seatLapsesAfter, player.offlineSince ?? now)
            player.offlineSince = position.seats[index]?.isOnline == false ? offlineSince : nil
            // A player who was gone before the match gets the full time in it.
            let since = max(player.offlineSince ?? now, now - RoomSettings.standInAfter)
            let hasStandIn = position.seats[index]?.guest?.absence == .standIn
            player.absentSince = hasStandIn ? player.absentSince ?? since : nil
            places[index].player = player
        }
    }

    /// Does not count a pause of the room that ends now: no player could return during it.
    mutating func postpone(by pause: Duration, at now: Instant) {
        for seat in Seat.all {
            guard let player = self[seat] else { continue }
            self[seat]?.offlineSince = player.offlineSince.map { min($0 + pause, now) }
            self[seat]?.absentSince = player.absentSince.map { min($0 + pause, now) }
        }
    }
}
