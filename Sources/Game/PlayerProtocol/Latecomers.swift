public import Game
internal import JSON

/// The `latecomers` message: the spectators who wait for a seat, and those who got one during the
/// match and so have seen its cards.
public struct Latecomers: Equatable, Sendable {
    public struct Waiting: Equatable, Sendable {
        /// Names this spectator in `admit`.
        public let ticket: Int
        public let name: String
        /// The seat that the spectator would get now; `nil` if none is open to this spectator.
        public let seat: Seat?

        public init(ticket: Int, name: String, seat: Seat?) {
            self.ticket = ticket
            self.name = name
            self.seat = seat
        }
    }

    public struct Seated: Equatable, Sendable {
        public let seat: Seat
        public let name: String
        /// The first hand whose cards the player got.
        public let hand: Int
        /// Whether the host admitted the player during that hand.
        public let isAdmitted: Bool

        public init(seat: Seat, name: String, hand: Int, isAdmitted: Bool) {
            self.seat = seat
            self.name = name
            self.hand = hand
            self.isAdmitted = isAdmitted
        }
    }

    public let waiting: [Waiting]
    public let seated: [Seated]

    public static let ticketRange: ClosedRange<Int> = RoomRequest.ticketRange

    public init(waiting: [Waiting], seated: [Seated]) {
        self.waiting = waiting
        self.seated = seated
    }

    public func json() -> [UInt8] {
        ServerMessage.message("latecomers", re: nil) { writer in
            writer.key("waiting")
            writer.beginArray()
            for spectator in waiting {
                writer.beginPlayer(spectator.name, on: spectator.seat)
                writer.number("ticket", spectator.ticket)
                writer.endObject()
            }
            writer.endArray()
            writer.key("seated")
            writer.beginArray()
            for player in seated {
                writer.beginPlayer(player.name, on: player.seat)
                writer.number("hand", player.hand)
                writer.flag("admitted", player.isAdmitted)
                writer.endObject()
            }
            writer.endArray()
        }
    }
}

extension JSONWriter {
    fileprivate mutating func beginPlayer(_ name: String, on place: Seat?) {
        beginObject()
        key("name")
        string(name)
        seat("seat", place)
    }
}
