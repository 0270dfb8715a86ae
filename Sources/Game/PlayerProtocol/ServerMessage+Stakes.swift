package import Game
internal import JSON

// The messages about a match with a stake.
extension ServerMessage {
    /// - Parameter clocks: the seats that will forfeit unless their players return, with the time left.
    package static func forfeit(_ clocks: [(seat: Seat, left: Milliseconds)]) -> [UInt8] {
        message("forfeit", re: nil) { writer in
            writer.key("seats")
            writer.beginArray()
            for (seat, left) in clocks {
                writer.beginObject()
                writer.seat("seat", seat)
                writer.number("in_ms", Int(max(0, left)))
                writer.endObject()
            }
            writer.endArray()
        }
    }

    /// One hand of a match's record, as a `replay` in which the event of each move names its maker.
    ///
    /// - Parameter names: for each seat; nil for a bot.
    package static func replay(
        room: RoomCode, hand: Int, options: TableOptions, names: [String?],
        steps: [(events: [Event], maker: MatchJournal.Maker?)]
    ) -> [UInt8] {
        message("replay", re: nil) { writer in
            writer.key("room")
            writer.string(room.description)
            writer.number("hand", hand)
            writer.options(options)
            writer.key("seats")
            writer.beginArray()
            for (seat, name) in zip(Seat.all, names) {
                writer.beginObject()
                writer.key("name")
                writer.string(name ?? BotNames.name(of: seat))
                writer.flag("bot", name == nil)
                writer.endObject()
            }
            writer.endArray()
            writer.key("events")
            writer.beginArray()
            for (events, maker) in steps {
                for (index, event) in events.enumerated() {
                    writer.event(
                        event, nil, owner: Seat.all.first(where: event.isPrivate),
                        maker: index == 0 ? maker : nil)
                }
            }
            writer.endArray()
        }
    }
}
