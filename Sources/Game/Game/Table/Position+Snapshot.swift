internal import Core

extension Position {
    private enum Code {
        static let waiting: UInt8 = 0
        static let choosingTrump: UInt8 = 1
        static let playing: UInt8 = 2
        static let over: UInt8 = 3
        /// A hand with moves of house rules, before or after the hakem has chosen.
        static let houseHand: UInt8 = 4
    }

    private enum SeatFlag {
        static let taken: UInt8 = 1
        static let bot: UInt8 = 2
        static let online: UInt8 = 4
    }

    func encode(into writer: inout WireWriter) {
        for seat in Seat.all.prefix(seatCount) {
            guard let occupant = seats[seat.index] else {
                writer.byte(0)
                continue
            }
            writer.byte(
                SeatFlag.taken | (occupant.isBot ? SeatFlag.bot : 0)
                    | (occupant.isOnline ? SeatFlag.online : 0))
            if !occupant.isBot { writer.text(occupant.name) }
        }
        writer.count(score.even)
        writer.count(score.odd)
        if let third = score.third { writer.count(third) }
        writer.count(handNumber)
        switch phase {
        case .waiting:
            writer.byte(Code.waiting)
        case .choosingTrump(let hand) where !hand.houseMoves.isEmpty,
            .playing(let hand) where !hand.houseMoves.isEmpty:
            writer.byte(Code.houseHand)
            writer.byte(hand.hakem.rawValue)
            writer.byte(hand.trump?.rawValue ?? .max)
            writer.bytes(hand.houseMoves.map(\.rawValue))
            writer.bytes((0..<hand.plays.count).map { hand.plays[$0].card.rawValue })
        case .choosingTrump(let hand):
            writer.byte(Code.choosingTrump)
            writer.byte(hand.hakem.rawValue)
        case .playing(let hand):
            writer.byte(Code.playing)
            writer.byte(hand.hakem.rawValue | (hand.trump?.rawValue ?? 0) << 2)
            writer.bytes((0..<hand.plays.count).map { hand.plays[$0].card.rawValue })
        case .over(let winner):
            writer.byte(Code.over)
            writer.byte(winner.rawValue)
            writer.byte(hakem?.rawValue ?? 0)
        }
    }

    init(from reader: inout WireReader, of identity: TableIdentity) throws(WireError) {
        self.init(variant: identity.variant)
        for seat in identity.options.seats {
            seats[seat.index] = try Self.occupant(seat, from: &reader)
        }
        for team in identity.variant.teams { score[team] = try reader.count(max: Self.scoreMax) }
        handNumber = try reader.count(max: Self.handNumberMax)
        switch try reader.byte() {
        case Code.waiting:
            guard handNumber == 0 else { throw .badValue }
        case Code.choosingTrump:
            enter(.choosingTrump(try hand(hakem: try reader.byte(), identity)))
        case Code.playing:
            let packed = try reader.byte()
            guard let trump = Suit(rawValue: packed >> 2) else { throw .badValue }
            var hand = try hand(hakem: packed & 3, identity)
            hand.name(trump: trump)
            for card in try reader.bytes(max: 51) { try Self.play(card, in: &hand) }
            enter(.playing(hand))
        case Code.houseHand:
            var hand = try hand(hakem: try reader.byte(), identity)
            let trump = Suit(rawValue: try reader.byte())
            let codes = try reader.bytes(max: HouseMove.perHandMax)
            let moves = codes.compactMap(HouseMove.init)
            guard !moves.isEmpty, moves.count == codes.count,
                (try? hand.restore(trump: trump, houseMoves: moves)) != nil
            else { throw .badValue }
            for card in try reader.bytes(max: 51) { try Self.play(card, in: &hand) }
            enter(hand.turnKind == .trump ? .choosingTrump(hand) : .playing(hand))
        case Code.over:
            guard let winner = Team(rawValue: try reader.byte()),
                identity.variant.teams.contains(winner), let seat = Seat(Int(try reader.byte()))
            else { throw .badValue }
            enter(.over(winner: winner))
            hakem = seat
        default: throw .badValue
        }
    }

    /// The target is at most 25, and the last hand can add 3 points to a score of 24.
    private static let scoreMax = 27
    /// The longest match has 73 hands: three players get to 24 in hands of one point, then one hand
    /// decides. The rest is for void hands, of 2 bytes each. Release 0.2.0 reads numbers up to 73.
    static let handNumberMax = 255

    private static func occupant(
        _ seat: Seat, from reader: inout WireReader
    ) throws(WireError) -> Occupant? {
        let flags = try reader.byte()
        guard flags != 0 else { return nil }
        guard flags & SeatFlag.taken != 0, flags < 8 else { throw .badValue }
        let isBot = flags & SeatFlag.bot != 0
        let name =
            isBot ? BotNames.name(of: seat) : try reader.text(maxBytes: PlayerText.nameBytesMax)
        return Occupant(name: name, isBot: isBot, isOnline: flags & SeatFlag.online != 0)
    }

    private mutating func hand(
        hakem index: UInt8, _ identity: TableIdentity
    ) throws(WireError) -> Hand {
        guard let seat = Seat(Int(index)), handNumber > 0, freeSeats.isEmpty,
            seat.index < seatCount, score.highest < identity.options.target
        else { throw .badValue }
        hakem = seat
        return Hand(
            number: handNumber, hakem: seat, seed: identity.secret.subkey(handNumber),
            room: identity.room, variant: identity.variant)
    }

    private static func play(
        _ code: UInt8, in hand: inout Hand
    ) throws(WireError) {
        guard let card = Card(rawValue: code), (try? hand.check(card, by: hand.turn)) != nil
        else { throw .badValue }
        _ = hand.play(card)
        guard hand.winner == nil else { throw .badValue }
    }
}
