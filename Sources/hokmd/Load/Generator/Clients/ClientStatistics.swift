package import NIOCore
package import Referee

/// What simulated clients measured, and the problems that they found.
package struct ClientStatistics: Sendable {
    /// Moves that were acknowledged.
    package internal(set) var moves = 0
    /// Moves that were sent and that only house rules allow.
    package internal(set) var houseMoves = 0
    /// Acknowledged moves that are missing in a later state or turn.
    package internal(set) var lostMoves: [String] = []
    /// Connections that ended although their balancer was running, each with its close code.
    package internal(set) var closedSockets: [String] = []
    /// Messages that the server should not send in the situation.
    package internal(set) var unexpectedMessages: [String] = []
    package internal(set) var faults: [Fault] = []
    /// Rooms that the server ended before their match was over, by table, with the reason that each
    /// player got.
    package internal(set) var endedRooms: [Int: [String]] = [:]
    /// The acknowledged moves of the matches in rooms that ended too early.
    package internal(set) var movesOfEndedRooms = 0
    /// Hands that a restored room dealt anew. Their moves are void, and do not count as lost.
    package internal(set) var newDeals = 0
    package private(set) var newDealNotices = 0
    /// Matches that were played to their end.
    package internal(set) var matches = 0
    package internal(set) var waitingNotices = 0
    /// The times from a lost connection to the `joined` on the next one.
    package internal(set) var resumeTimes: [TimeAmount] = []
    /// States that came too late for the referee to compare them.
    package internal(set) var uncheckedStates = 0
    /// Moves whose answer took longer than `slow`, or has not arrived yet.
    package internal(set) var slowMoves: [SlowMove] = []
    package internal(set) var tables = 0
    package internal(set) var latencies = Latencies()
    /// How many connections and requests for a seat failed and were repeated, by reason.
    package internal(set) var refusals: [String: Int] = [:]
    /// Players who had no seat at the end.
    package internal(set) var unseated = 0
    /// One for each second.
    package internal(set) var samples: [ClientSample] = []

    /// Moves that took longer are stored in `slowMoves`.
    static let slow = TimeAmount.milliseconds(20)
    /// Limits the memory for slow moves to 5 MB.
    static let slowMovesMax = 200_000
    /// The samples of one day.
    static let samplesMax = 86_400

    package struct SlowMove: Sendable {
        package let table: Int
        package let sent: NIODeadline
        package let answered: NIODeadline

        package var time: TimeAmount { answered - sent }
    }

    /// All acknowledged moves that are gone, singly or with their room.
    package var lostMoveCount: Int { lostMoves.count + movesOfEndedRooms }

    var problemCount: Int {
        lostMoves.count + closedSockets.count + unexpectedMessages.count + faults.count
            + endedRooms.count
    }

    /// A line for each problem.
    package var problems: [String] {
        var problems = lostMoves.map { "lost: \($0)" } + closedSockets.map { "closed: \($0)" }
        problems += unexpectedMessages.map { "strange: \($0)" } + faults.map { "fault: \($0)" }
        problems += endedRooms.map { "ended: table \($0.key): \($0.value)" }
        return problems
    }

    /// How long rooms were interrupted in this time, in rising order. Each room counts with its
    /// longest wait for the answer to a move; rooms with less than `least` are left out.
    package func stalls(
        from start: NIODeadline, to end: NIODeadline, least: TimeAmount = .milliseconds(100)
    ) -> [TimeAmount] {
        var longest: [Int: TimeAmount] = [:]
        for move in slowMoves
        where move.answered > start && move.sent < end && move.time >= least {
            longest[move.table] = max(longest[move.table] ?? .zero, move.time)
        }
        return longest.values.sorted()
    }
}

extension ClientStatistics {
    mutating func add(_ referee: MatchReferee) {
        faults += referee.faults
        uncheckedStates += referee.uncheckedStatesTotal
        newDeals += referee.newDeals
        newDealNotices += referee.newDealNotices
    }
}

/// The state of simulated clients at the end of one second.
package struct ClientSample: Equatable, Sendable {
    /// Since the start of the run.
    package var time: TimeAmount
    package var players: Int
    /// Players who have a seat and a connection.
    package var seated: Int
    /// Moves that were acknowledged in this second.
    package var moves: Int
    /// The time from sending a move to receiving its event, in this second.
    package var median: TimeAmount
    package var p99: TimeAmount
    /// Since the start of the run.
    package var refusals: Int
    /// Since the start of the run.
    package var problems: Int
    /// The longest time from a move to its event in this second.
    package var max = TimeAmount.zero
}
