package import Game
internal import JSON

/// The field `terms` of `joined`, at a table that a site or its matchmaker has arranged.
package struct TableTerms: Encodable {
    /// The ID of the match's result; nil for a rematch, which has no stake.
    package var match: String?
    package var pool: String?
    package var stake: String?
    package var title: String?
    package var timeLimitMs: Int64?
    package var onAbsence = "bot"
    package var timeBankMs: Int64?
    /// Whether bots take the seats of users who do not come.
    package var bots = true
    package let hints: Bool
    package let chat: Bool

    package init(_ terms: SiteTerms) {
        hints = terms.allowsHints
        chat = terms.allowsChat
    }
}

/// A user who has forfeited, as the table is told.
package struct Forfeiter: Equatable, Encodable {
    /// The order of the cases is part of the room's record.
    package enum Cause: String, CaseIterable, Encodable {
        case left, time
        case noShow = "no_show"
    }

    private let seat: Int
    private let name: String?
    private let cause: Cause

    /// - Parameter name: nil if the user never came, or was erased.
    package init(_ seat: Seat, name: String?, cause: Cause) {
        self.seat = seat.index
        self.name = name
        self.cause = cause
    }
}

/// What players are told of a match's result.
package struct ShownResult: Encodable {
    private let match: String
    private let winner: Int?
    private let score: [Int]
    private let forfeits: [Forfeiter]
    /// False if two other players play on.
    private let final: Bool
    /// The seat that the receiver has had, if the receiver has none now.
    package var seat: Int?
    /// A sealed `ReplayKey`; nil if the match has not begun.
    package var replay: String?

    package init(match: String, winner: Team?, score: [Int], forfeits: [Forfeiter], isFinal: Bool) {
        self.match = match
        self.winner = winner?.index
        self.score = score
        self.forfeits = forfeits
        final = isFinal
    }
}

/// The deal or a move in a match's record.
package struct RecordedStep {
    package let events: [Event]
    /// Nil for the deal.
    package let maker: MatchJournal.Maker?
    /// In the form of RFC 3339; nil if the record has no time for it.
    package var time: String?

    package init(_ events: [Event], by maker: MatchJournal.Maker?) {
        self.events = events
        self.maker = maker
    }
}

// The messages about a match with a stake.
extension ServerMessage {
    /// - Parameter banks: for each seat, the time that is left, and whether it is running down.
    package static func forfeit(
        banks: [(left: Milliseconds, isRunning: Bool)], forfeits: [Forfeiter]
    ) -> [UInt8] {
        message("forfeit", re: nil) { writer in
            writer.key("seats")
            writer.beginArray()
            for (seat, bank) in zip(Seat.all, banks) where bank.isRunning {
                writer.beginObject()
                writer.seat("seat", seat)
                writer.number("in_ms", Int(bank.left))
                writer.endObject()
            }
            writer.endArray()
            writer.member("banks_ms", encoding: banks.map(\.left))
            writer.member("forfeits", encoding: forfeits)
        }
    }

    /// - Parameter secondsLeft: of each team's share of the time limit.
    package static func timeLimit(secondsLeft: [Int64]) -> [UInt8] {
        message("time_limit", re: nil) { $0.member("left_s", encoding: secondsLeft) }
    }

    /// Tells a waiting user for how many more users the pool waits.
    package static func queued(position: Int, missing: Int) -> [UInt8] {
        message("queued", re: nil) { writer in
            writer.number("position", position)
            writer.number("missing", missing)
        }
    }

    /// The `notice` that ends a match for its receiver.
    package static func ending(_ reason: String, text: String, _ result: ShownResult?) -> [UInt8] {
        message("notice", re: nil) { writer in
            writer.member("code", encoding: reason)
            writer.member("text", encoding: text)
            if let result { writer.member("result", encoding: result) }
        }
    }

    package static var badEntry: [UInt8] { notice(ErrorCode.badEntry.text, code: "bad_entry") }

    /// The notice `bad_entry` for an entry that a match has used.
    package static func usedEntry(room: RoomCode, match: String) -> [UInt8] {
        message("notice", re: nil) { writer in
            writer.member("code", encoding: ErrorCode.badEntry.rawValue)
            writer.member("text", encoding: ErrorCode.badEntry.text)
            writer.member("room", encoding: room.description)
            writer.member("match", encoding: match)
        }
    }

    /// Asks a waiting user for a sign of life, because a table is drawn.
    package static var drawn: [UInt8] { message("drawn", re: nil) { _ in } }

    /// Corrects the time that is left for the present turn.
    package static func deadline(_ left: Milliseconds) -> [UInt8] {
        message("deadline", re: nil) { $0.number("deadline_ms", Int(left)) }
    }

    /// One hand of a match's record, as a `replay` in which the event of each move names its maker and its time.
    ///
    /// - Parameter names: for each seat; nil for a bot.
    package static func replay(
        room: RoomCode, hand: Int, options: TableOptions, names: [String?],
        steps: [RecordedStep]
    ) -> [UInt8] {
        message("replay", re: nil) { writer in
            writer.key("room")
            writer.string(room.description)
            writer.number("hand", hand)
            writer.options(options)
            writer.key("seats")
            writer.beginArray()
            for (seat, name) in zip(Seat.all, names) {
                writer.beginObject()
                writer.key("name")
                writer.string(name ?? BotNames.name(of: seat))
                writer.flag("bot", name == nil)
                writer.endObject()
            }
            writer.endArray()
            writer.key("events")
            writer.beginArray()
            for step in steps {
                for (index, event) in step.events.enumerated() {
                    writer.event(
                        event, nil, owner: Seat.all.first(where: event.isPrivate),
                        step: index == 0 ? step : nil)
                }
            }
            writer.endArray()
        }
    }
}
