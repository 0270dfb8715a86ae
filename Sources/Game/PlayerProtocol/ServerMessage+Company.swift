public import Game
internal import JSON

// The server's messages about the people at a table.
extension ServerMessage {
    /// Tells a client its new seat and token; both are `nil` if it watches now.
    public static func seat(_ seat: Seat?, token: String?) -> [UInt8] {
        message("seat", re: nil) { writer in
            writer.seat("seat", seat)
            writer.key("token")
            if let token { writer.string(token) } else { writer.null() }
        }
    }

    /// Whether `seat` has made this message.
    public static func isSeat(_ message: [UInt8]) -> Bool {
        message.starts(with: #"{"type":"seat","#.utf8)
    }

    /// The seat in such a message, which begins with it.
    package static func seat(in message: [UInt8]) -> Seat? {
        let digit = message.dropFirst(#"{"type":"seat","seat":"#.utf8.count).first
        return Seat.all.first { digit == UInt8(ascii: "0") + UInt8($0.index) }
    }

    /// One hand of a finished match, with the cards of all seats.
    ///
    /// - Returns: `nil` before the end of the match, or if it has no such hand.
    public static func replay(re id: Int64?, hand: Int, of log: MatchLog) -> [UInt8]? {
        guard let end = log.end, let company = end.company, let events = log.events(ofHand: hand)
        else { return nil }
        return message("replay", re: id) { writer in
            writer.key("room")
            writer.string(company.identity.room.description)
            writer.number("match", company.match)
            writer.number("hand", hand)
            writer.number("hands", log.hands.count)
            writer.options(company.identity.options)
            writer.key("seats")
            writer.beginArray()
            for occupant in Seat.all.compactMap({ end.seats[$0.index] }) {
                writer.beginObject()
                writer.key("name")
                writer.string(occupant.name)
                writer.flag("bot", occupant.isBot)
                writer.number("picture", occupant.guest?.picture)
                writer.endObject()
            }
            writer.endArray()
            writer.key("events")
            writer.beginArray()
            for event in events {
                if case .turn = event { continue }
                writer.event(event, nil, owner: Seat.all.first(where: event.isPrivate))
            }
            writer.endArray()
        }
    }
}
