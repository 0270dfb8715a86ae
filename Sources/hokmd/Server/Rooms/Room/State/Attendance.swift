internal import Core
internal import Game
internal import PlayerProtocol

/// The clocks of the users in a match with a stake. `Clocks` has the rules.
struct Attendance: Equatable {
    struct User: Equatable {
        var clock = ChessClock()
        var hasLeft = false
        var forfeit: Forfeiter.Cause?
        /// Whether the socket is open, but the client answers no ping. No record has this, since the
        /// gateway repeats it.
        var isSilent = false
    }

    private var users = [User](repeating: User(), count: Seat.all.count)
    /// Whether the time of the turn is over, and the match waits for its user.
    var isOverdue = false
    /// Whether the clock of this turn has begun while a user was certainly present.
    var isWitnessed = false
    /// When the turn ends, at a table without a time limit.
    var turnEnd: Instant?

    subscript(seat: Seat) -> User {
        get { users[seat.index] }
        set { users[seat.index] = newValue }
    }

    var ends: [Instant?] { users.map(\.clock.end) }
    /// Whether a clock has run, so that clients may show one.
    var hasRun: Bool { users.contains { $0.clock != ChessClock() } }
    var hasForfeit: Bool { users.contains { $0.forfeit != nil } }

    /// Each user has a count that only release 0.4.0 uses: the moves that a bot has made for the user.
    func encode(into writer: inout WireWriter, now: Instant) {
        writer.flags([isOverdue, hasRun] + users.map(\.hasLeft))
        writer.time(turnEnd.map { $0 - now })
        for user in users {
            writer.count(0)
            writer.time(user.clock.spent)
            writer.time(user.clock.end.map { $0 - now })
        }
    }

    init() {}

    init(from reader: inout WireReader, now: Instant) throws(WireError) {
        let flags = try reader.flags(count: 2 + users.count)
        isOverdue = flags[0]
        turnEnd = try reader.time().map { now + $0 }
        for index in users.indices {
            _ = try reader.varint()
            let clock = ChessClock(
                spent: try reader.time() ?? .zero, end: try reader.time().map { now + $0 })
            users[index] = User(clock: clock, hasLeft: flags[2 + index])
        }
    }
}
