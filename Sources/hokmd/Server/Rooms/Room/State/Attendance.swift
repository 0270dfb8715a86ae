internal import Core
internal import Game

/// What the users of a match with a stake have missed. `Forfeits` has the rules.
struct Attendance: Equatable {
    struct User: Equatable {
        /// The moves that a bot has made for the user in this match.
        var missedMoves = 0
        /// For how long the match has waited for the user beyond the time of a turn.
        var overtime: Duration = .zero
        /// When the user forfeits; nil unless the countdown runs.
        var forfeitAt: Instant?
        var hasLeft = false
    }

    private var users = [User](repeating: User(), count: Seat.all.count)
    /// Whether the time of the turn is over, and no bot may move for its user.
    var isOverdue = false
    /// When the turn ends, at a table without a time limit.
    var turnEnd: Instant?
    /// Whether a countdown has run, so that clients may show one.
    var hadCountdown = false

    subscript(seat: Seat) -> User {
        get { users[seat.index] }
        set { users[seat.index] = newValue }
    }

    /// Extends the times by a pause that ends now, but not beyond these limits.
    mutating func postpone(by pause: Duration, forfeitMax: Instant, turnMax: Instant) {
        turnEnd = turnEnd.map { min($0 + pause, turnMax) }
        for seat in Seat.all {
            let latest = forfeitMax - self[seat].overtime
            self[seat].forfeitAt = self[seat].forfeitAt.map { min($0 + pause, latest) }
        }
    }

    func encode(into writer: inout WireWriter, now: Instant) {
        writer.flags([isOverdue, hadCountdown] + users.map(\.hasLeft))
        writer.time(turnEnd.map { $0 - now })
        for user in users {
            writer.count(user.missedMoves)
            writer.time(user.overtime)
            writer.time(user.forfeitAt.map { $0 - now })
        }
    }

    init() {}

    init(from reader: inout WireReader, now: Instant) throws(WireError) {
        let flags = try reader.flags(count: 2 + users.count)
        isOverdue = flags[0]
        hadCountdown = flags[1]
        turnEnd = try reader.time().map { now + $0 }
        for index in users.indices {
            users[index] = User(
                missedMoves: try reader.count(max: Int(Int32.max)),
                overtime: try reader.time() ?? .zero,
                forfeitAt: try reader.time().map { now + $0 }, hasLeft: flags[2 + index])
        }
    }
}
