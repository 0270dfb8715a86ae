internal import Core

/// A hand of a `MatchLog`: its result, and the moves that led to it.
public struct FinishedHand: Sendable {
    public let hakem: Seat
    public let winner: Team
    public let kot: Kot
    public let points: Int
    /// As `EntryCode` encodes them.
    let moves: [UInt8]

    /// The trump, the moves of house rules and 52 cards.
    static let movesMax = 1 + HouseMove.perHandMax + 52

    /// Whether the hand was dealt anew after a restart. It has no moves, and `winner` means nothing.
    public var isVoid: Bool { points == 0 }

    /// What the hakem chose. Only a new deal can come before that move.
    public var call: (trump: Suit?, noTrump: NoTrumpCall?) {
        for move in moves.prefix(2) {
            switch EntryCode.move(move) {
            case .trump(let suit): return (suit, nil)
            case .house(.noTrump(let call)): return (nil, call)
            default: continue
            }
        }
        return (nil, nil)
    }
}

extension FinishedHand {
    func encode(into writer: inout WireWriter) {
        writer.byte(hakem.rawValue | winner.rawValue << 2 | kot.rawValue << 4 | UInt8(points) << 6)
        writer.bytes(moves)
    }

    init(from reader: inout WireReader, variant: Variant) throws(WireError) {
        let packed = try reader.byte()
        let hakem = Seat(wrapping: packed)
        guard let winner = Team(rawValue: packed >> 2 & 3),
            let kot = Kot(rawValue: packed >> 4 & 3),
            variant.teams.contains(winner), variant.seats.contains(hakem)
        else { throw .badValue }
        self.init(
            hakem: hakem, winner: winner, kot: kot, points: Int(packed >> 6),
            moves: try reader.bytes(max: Self.movesMax))
    }
}
