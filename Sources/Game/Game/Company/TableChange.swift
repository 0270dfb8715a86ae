internal import Core

/// An action that only tables with a `Company` have. The room decides who may ask for it.
public enum TableChange: Hashable, Sendable {
    /// A player takes the seat, which is free or open.
    case seat(name: String, Guest)
    /// The seat's bot leaves between matches.
    case dismissBot
    case move(SeatOrder)
    case options(TableOptions)
    /// The seat's player becomes host.
    case host
    case absence(Guest.Absence)
    case ready(Bool)
    /// A table whose match is over waits for the next one.
    case rematch
}

extension TableChange {
    private enum Kind: UInt8 { case seat, dismissBot, move, options, host, absence, ready, rematch }

    func encode(into writer: inout WireWriter) {
        switch self {
        case .seat(let name, let guest):
            writer.byte(Kind.seat.rawValue)
            writer.text(name)
            guest.encode(into: &writer)
        case .dismissBot: writer.byte(Kind.dismissBot.rawValue)
        case .move(let order):
            writer.byte(Kind.move.rawValue)
            order.encode(into: &writer)
        case .options(let options):
            writer.byte(Kind.options.rawValue)
            options.encodeWhole(into: &writer)
        case .host: writer.byte(Kind.host.rawValue)
        case .absence(let absence): writer.raw([Kind.absence.rawValue, absence.rawValue])
        case .ready(let isReady): writer.raw([Kind.ready.rawValue, isReady ? 1 : 0])
        case .rematch: writer.byte(Kind.rematch.rawValue)
        }
    }

    init(from reader: inout WireReader) throws(WireError) {
        switch try reader.code(Kind.self) {
        case .seat:
            self = .seat(
                name: try reader.text(maxBytes: PlayerText.nameBytesMax), try Guest(from: &reader))
        case .dismissBot: self = .dismissBot
        case .move: self = .move(try SeatOrder(from: &reader))
        case .options: self = .options(try TableOptions(whole: &reader))
        case .host: self = .host
        case .absence: self = .absence(try reader.code(Guest.Absence.self))
        case .ready: self = .ready(try reader.flags(count: 1)[0])
        case .rematch: self = .rematch
        }
    }
}
