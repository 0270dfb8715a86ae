public import Game
internal import JSON

/// Writes the `events` message, which tells a viewer the events of one action.
public enum EventFrame {
    /// Returns the message as UTF-8.
    ///
    /// - Parameters:
    ///   - events: all events of the action, also those that the viewer may not see.
    ///   - version: the table's version after the action.
    ///   - viewer: the seat or spectator that receives the message.
    ///   - remaining: the time left for the current turn. A `turn` event shows it instead of the
    ///     whole limit.
    ///   - startsIn: the time until the rematch, for a `ready` event.
    /// - Returns: `nil` if the viewer may see none of the events.
    public static func json(
        _ events: [Event], version: UInt64, for viewer: Viewer, remaining: RunningTurn? = nil,
        startsIn: Milliseconds? = nil
    ) -> [UInt8]? {
        var writer = JSONWriter(reserving: 256)
        writer.beginObject()
        writer.type("events")
        writer.key("version")
        writer.int(version)
        writer.key("events")
        writer.beginArray()
        var count = 0
        for event in events {
            guard let shown = event.visible(to: viewer) else { continue }
            writer.event(shown, remaining, startsIn: startsIn)
            count += 1
        }
        guard count > 0 else { return nil }
        writer.endArray()
        writer.endObject()
        return writer.bytes
    }
}

extension JSONWriter {
    /// - Parameters:
    ///   - owner: in a replay, the seat to which the event was private.
    ///   - step: in a match's record, the move that begins with this event.
    mutating func event(
        _ event: Event, _ running: RunningTurn?, startsIn: Milliseconds? = nil, owner: Seat? = nil,
        step: RecordedStep? = nil
    ) {
        beginObject()
        switch event {
        case .seated(let seat, let name, let isBot):
            head("seated", seat)
            key("name")
            string(name)
            key("bot")
            bool(isBot)
        case .presence(let seat, let online):
            head("presence", seat)
            key("online")
            bool(online)
        case .left(let seat): head("left", seat)
        case .hakem(let seat, let draw):
            head("hakem", seat)
            key("draw")
            played(draw)
        case .deal(let hand, let commitment):
            type("deal")
            key("hand")
            int(hand)
            key("commitment")
            hex(commitment.bytes)
        case .cards(_, let held):
            type("cards")
            cards("cards", held)
        case .turn(let turn): write(turn, running)
        case .trump(let seat, let named):
            head("trump", seat)
            suit("suit", named)
        case .played(let seat, let playedCard):
            head("played", seat)
            key("card")
            card(playedCard)
        case .house(let seat, let event): members(of: event, by: seat)
        case .trick(let winner, let tricks):
            type("trick")
            seat("winner", winner)
            counts("tricks", tricks)
        case .hand(let result): write(result)
        case .match(let winner, let score):
            type("match")
            key("winner")
            int(winner.rawValue)
            counts("score", score)
        case .said(let seat, let text):
            head("said", seat)
            key("text")
            string(text)
        case .emoted(let seat, let name):
            head("emoted", seat)
            key("emote")
            string(name)
        case .company(let event): members(of: event, running, startsIn: startsIn)
        }
        if let owner { seat("seat", owner) }
        if let maker = step?.maker { member("by", encoding: maker.rawValue) }
        if let time = step?.time { member("at", encoding: time) }
        endObject()
    }

    mutating func played(_ cards: [PlayedCard]) {
        beginArray()
        for each in cards {
            beginObject()
            seat("seat", each.seat)
            key("card")
            card(each.card)
            endObject()
        }
        endArray()
    }

    mutating func head(_ name: StaticString, _ actor: Seat) {
        type(name)
        seat("seat", actor)
    }

    private mutating func write(_ turn: Turn, _ running: RunningTurn?) {
        head("turn", turn.seat)
        key("action")
        string(turn.kind.rawValue)
        key("hand")
        int(turn.mark.hand)
        key("ply")
        int(turn.mark.ply)
        key("deadline_ms")
        var left = turn.limitMilliseconds.map { Milliseconds($0) }
        if let running, running.mark == turn.mark, running.kind == turn.kind {
            left = running.milliseconds
        }
        if let left { int(left) } else { null() }
    }

    mutating func outcome(winner: Team, points: Int, _ kot: Kot) {
        key("winner")
        int(winner.rawValue)
        key("points")
        int(points)
        key("kot")
        string(kot.name)
    }

    private mutating func write(_ result: HandResult) {
        type("hand")
        outcome(winner: result.winner, points: result.points, result.kot)
        counts("score", result.score)
        reveal(result.seed, room: result.room, hand: result.hand)
    }

    mutating func reveal(_ seed: Seed, room: RoomCode, hand: Int) {
        key("reveal")
        beginObject()
        key("seed")
        hex(seed.bytes)
        key("room")
        string(room.description)
        key("hand")
        int(hand)
        endObject()
    }
}

/// The current turn with the time that is left for it.
public struct RunningTurn: Sendable {
    /// Identifies the turn.
    public var mark: TurnMark
    /// The action that the turn requires.
    public var kind: Turn.Kind
    /// The time that is left; `nil` if the turn has no limit.
    public var milliseconds: Milliseconds?

    /// Takes the table's current turn.
    ///
    /// - Returns: `nil` if no player has to act.
    public init?(_ table: Table, at now: Milliseconds) {
        guard let turn = table.turn else { return nil }
        mark = turn.mark
        kind = turn.kind
        milliseconds = table.remaining(at: now)
    }
}
