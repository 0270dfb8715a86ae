public import Core
public import Game
internal import Requests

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
    /// The host lets a spectator in line take a seat before the next deal.
    public static func admit(ticket: Int) -> Self {
        .replay(hand: RoomRequest.firstTicket + ticket)
    }

    /// The ticket of `admit`; nil for every other request.
    public var admittedTicket: Int? {
        if case .admit(let ticket) = current.fromRelease03 { ticket } else { nil }
    }

    /// Writes the request in a binary form that nodes read.
    public func encode(into writer: inout WireWriter) { current.encode(into: &writer) }

    /// Reads what ``encode(into:)`` wrote.
    public init(from reader: inout WireReader) throws(WireError) {
        guard let request = Self(try RoomRequest(from: &reader)) else { throw .badValue }
        self = request
    }

    /// Fails for a request that this released type can't express.
    init?(_ request: RoomRequest) {
        switch request.forRelease03 {
        case .sit(let seat, let name, let picture): self = .sit(seat, name: name, picture: picture)
        case .arrange(let order): self = .arrange(order)
        case .remove(let seat): self = .remove(seat)
        case .options(let options): self = .options(options)
        case .start: self = .start
        case .again(let isReady): self = .again(isReady: isReady)
        case .back: self = .back
        case .replay(let hand): self = .replay(hand: hand)
        case .report(let seat): self = .report(seat)
        case .silent: self = .silent
        default: return nil
        }
    }

    private var current: RoomRequest {
        switch self {
        case .sit(let seat, let name, let picture): .sit(seat, name: name, picture: picture)
        case .arrange(let order): .arrange(order)
        case .remove(let seat): .remove(seat)
        case .options(let options): .options(options)
        case .start: .start
        case .again(let isReady): .again(isReady: isReady)
        case .back: .back
        case .replay(let hand): .replay(hand: hand)
        case .report(let seat): .report(seat)
        case .silent: .silent
        }
    }
}
