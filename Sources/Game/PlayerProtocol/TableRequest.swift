public import Core
public import Game

/// A message of level 2 from a player or a spectator to the room.
public enum TableRequest: Equatable, Sendable {
    /// Takes a seat. A spectator must send a name, and a player must send a seat.
    case sit(Seat?, name: String?, picture: UInt8)
    /// The host changes who sits where.
    case arrange(SeatOrder)
    /// The host removes the player of a seat.
    case remove(Seat)
    /// The host changes the table's options.
    case options(TableOptions)
    /// The host starts the match.
    case start
    /// Asks for a rematch, or takes that back.
    case again(isReady: Bool)
    /// Takes over from the bot that stands in.
    case back
    /// Asks for one hand of the finished match.
    case replay(hand: Int)
    /// Reports the name of a seat's player to the operator.
    case report(Seat)
    /// From the gateway: the socket is open, but the client answers no ping.
    case silent
}

extension TableRequest {
    /// The raw values are sent between nodes, so a new kind goes at the end.
    private enum Kind: UInt8 {
        case sit, arrange, remove, options, start, again, back, replay, report, silent
    }

    /// `admit` is the `replay` of this hand plus the ticket, which no match has. A new case would
    /// break the exhaustive switches of this library's users, and a server of release 0.2.0 would
    /// close the link on it.
    static let firstTicket = Latecomers.ticketRange.count

    /// The host lets a spectator in line take a seat before the next deal.
    public static func admit(ticket: Int) -> Self { .replay(hand: firstTicket + ticket) }

    /// The ticket of `admit`; nil for every other request.
    public var admittedTicket: Int? {
        guard case .replay(let hand) = self, hand >= Self.firstTicket else { return nil }
        return hand - Self.firstTicket
    }

    /// Writes the request in the binary form that nodes exchange.
    public func encode(into writer: inout WireWriter) {
        switch self {
        case .sit(let seat, let name, let picture):
            writer.byte(Kind.sit.rawValue)
            writer.flags([seat != nil, name != nil])
            if let seat { writer.byte(seat.rawValue) }
            if let name { writer.text(name) }
            writer.byte(picture)
        case .arrange(let order):
            writer.byte(Kind.arrange.rawValue)
            order.encode(into: &writer)
        case .remove(let seat): writer.raw([Kind.remove.rawValue, seat.rawValue])
        case .options(let options):
            writer.byte(Kind.options.rawValue)
            options.encodeWhole(into: &writer)
        case .start: writer.byte(Kind.start.rawValue)
        case .again(let isReady):
            writer.byte(Kind.again.rawValue)
            writer.flags([isReady])
        case .silent: writer.byte(Kind.silent.rawValue)
        case .back: writer.byte(Kind.back.rawValue)
        case .replay(let hand):
            writer.byte(Kind.replay.rawValue)
            writer.count(hand)
        case .report(let seat): writer.raw([Kind.report.rawValue, seat.rawValue])
        }
    }

    /// Reads what ``encode(into:)`` wrote.
    public init(from reader: inout WireReader) throws(WireError) {
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        switch kind {
        case .sit:
            let has = try reader.flags(count: 2)
            self = .sit(
                has[0] ? try Seat(from: &reader) : nil,
                name: has[1] ? try reader.text(maxBytes: PlayerText.nameBytesMax) : nil,
                picture: try reader.picture())
        case .arrange: self = .arrange(try SeatOrder(from: &reader))
        case .remove: self = .remove(try Seat(from: &reader))
        case .options: self = .options(try TableOptions(whole: &reader))
        case .start: self = .start
        case .again: self = .again(isReady: try reader.flags(count: 1)[0])
        case .silent: self = .silent
        case .back: self = .back
        case .replay: self = .replay(hand: try reader.count(max: Int(Int32.max)))
        case .report: self = .report(try Seat(from: &reader))
        }
    }
}
