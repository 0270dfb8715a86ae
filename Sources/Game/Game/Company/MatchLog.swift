internal import Core

/// All moves of a table's latest match, for its replay. A move takes one byte, and bytes are only
/// appended, so the log adds little to a compressed copy of the room.
public struct MatchLog: Sendable {
    /// One for each hand number, so a void hand has one too.
    public private(set) var hands: [FinishedHand] = []
    /// The moves of the hand in progress.
    private var moves: [UInt8] = []
    /// The position at the end of the match, or nothing before it. An array keeps this large value
    /// out of the tables that have none.
    private var ending: [Position] = []

    /// The position at the end of the match; `nil` until then.
    public var end: Position? { ending.first }

    /// - Parameter hakem: the hakem before the action.
    mutating func record(
        _ action: Action, hakem: Seat?, events: [Event], leadingTo position: Position
    ) {
        if action == .start { self = MatchLog() }
        guard action.isMove, let hakem else { return }
        moves.append(EntryCode.encode(action, by: hakem))
        for case .hand(let result) in events {
            hands.append(
                FinishedHand(
                    hakem: hakem, winner: result.winner, kot: result.kot, points: result.points,
                    moves: moves))
            moves = []
            if position.isOver { ending = [position] }
        }
    }

    /// Ends the hand in progress without a result. Its moves are dropped, so it has no replay.
    mutating func recordVoidHand(hakem: Seat) {
        hands.append(FinishedHand(hakem: hakem, winner: .even, kot: .none, points: 0, moves: []))
        moves = []
    }

    /// Ends the match without the hand in progress.
    mutating func recordEnd(at position: Position) {
        moves = []
        ending = [position]
    }

    mutating func removeStandIns() { ending = ending.map(\.withoutStandIns) }

    mutating func rename(_ guests: [Guest.Number], to name: String) {
        for seat in Seat.all {
            guard let number = end?.seats[seat.index]?.guest?.number, guests.contains(number) else {
                continue
            }
            ending[0].seats[seat.index]?.name = name
        }
    }

    /// The events of a hand, with those that were private.
    ///
    /// - Returns: `nil` before the end of the match, or if it has no such hand or the hand is void.
    public func events(ofHand number: Int) -> [Event]? {
        guard let end, let identity = end.company?.identity, hands.indices.contains(number - 1)
        else {
            return nil
        }
        var position = Position(variant: identity.variant)
        for seat in identity.options.seats {
            _ = try? position.apply(.sitBot, by: seat, of: identity)
        }
        if hands.count == end.handNumber {
            // The log of a converted table lacks the points of its first hands.
            position.score = end.score
            for later in hands.dropFirst(number - 1) {
                position.score[later.winner] -= later.points
            }
        } else {
            // A concession has changed the final score.
            for earlier in hands.prefix(number - 1) {
                position.score[earlier.winner] += earlier.points
            }
        }
        position.handNumber = number - 1
        let hand = hands[number - 1]
        var events =
            number == 1
            ? (try? position.apply(.start, by: hand.hakem, of: identity)) ?? []
            : position.deal(to: hand.hakem, draw: [], identity)
        for move in hand.moves {
            guard let seat = position.hand?.turn, let action = EntryCode.move(move),
                let caused = try? position.apply(action, by: seat, of: identity)
            else { return nil }
            for event in caused {
                events.append(event)
                if case .hand = event { return events }
            }
        }
        return nil
    }
}

extension MatchLog {
    func encode(into writer: inout WireWriter) {
        writer.count(ending.count)
        if let end, let company = end.company { end.encode(company, into: &writer) }
        writer.count(hands.count)
        for hand in hands { hand.encode(into: &writer) }
        writer.bytes(moves)
    }

    init(from reader: inout WireReader, of identity: TableIdentity) throws(WireError) {
        if try reader.count(max: 1) == 1 {
            ending = [try Position(withCompany: &reader, room: identity.room)]
        }
        let variant = (end?.company?.identity ?? identity).variant
        for _ in 0..<(try reader.count(max: Position.handNumberMax)) {
            hands.append(try FinishedHand(from: &reader, variant: variant))
        }
        moves = try reader.bytes(max: FinishedHand.movesMax)
    }
}

extension Action {
    /// Whether the action answers a turn.
    package var isMove: Bool {
        switch self {
        case .trump, .play, .house: true
        case .sit, .sitBot, .presence, .start, .say, .emote, .leave, .change: false
        }
    }
}
