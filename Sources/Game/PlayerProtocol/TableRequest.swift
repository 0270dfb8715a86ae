public import Core
public import Game

/// A message of level 2 from a player or a watcher to the room (docs/protocol-tables.md).
public enum TableRequest: Equatable, Sendable {
    /// A watcher must send a name, and a player must send a seat.
    case sit(Seat?, name: String?, picture: UInt8)
    case arrange(SeatOrder)
    case remove(Seat)
    case options(TableOptions)
    case start
    case again(isReady: Bool)
    case back
    case replay(hand: Int)
    case report(Seat)
    /// The host lets a watcher in line take a seat before the next deal.
    case admit(ticket: Int)
    /// From the gateway: the socket is open, but the client answers no ping.
    case silent
}

extension TableRequest {
    private enum Kind: UInt8 {
        case sit, arrange, remove, options, start, again, back, replay, report, silent
    }

    /// `admit` crosses a link as the `replay` of this hand plus the ticket, which no match has. A
    /// server of release 0.2.0 answers that with `no_replay`, but closes the link on a new kind.
    private static let firstTicket = Latecomers.ticketRange.count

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
            writer.count(min(hand, Self.firstTicket - 1))
        case .admit(let ticket):
            writer.byte(Kind.replay.rawValue)
            writer.count(Self.firstTicket + ticket)
        case .report(let seat): writer.raw([Kind.report.rawValue, seat.rawValue])
        }
    }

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
        case .replay:
            let number = try reader.count(max: Int(Int32.max))
            self =
                number < Self.firstTicket
                ? .replay(hand: number) : .admit(ticket: number - Self.firstTicket)
        case .report: self = .report(try Seat(from: &reader))
        }
    }
}
