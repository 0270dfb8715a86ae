internal import JSON

/// The `spectators` message: who watches a table.
package struct SpectatorList: Equatable, Sendable {
    package struct Entry: Equatable, Sendable {
        /// The same number as in `latecomers`.
        let ticket: Int
        let name: String
        let picture: UInt8

        package init(ticket: Int, name: String, picture: UInt8) {
            (self.ticket, self.name, self.picture) = (ticket, name, picture)
        }

        /// The `spectator_said` message.
        package func said(_ text: String, isEmote: Bool) -> [UInt8] {
            ServerMessage.message("spectator_said", re: nil) { writer in
                write(to: &writer)
                if isEmote { writer.key("emote") } else { writer.key("text") }
                writer.string(text)
            }
        }

        fileprivate func write(to writer: inout JSONWriter) {
            writer.number("ticket", ticket)
            writer.key("name")
            writer.string(name)
            writer.number("picture", Int(picture))
        }
    }

    /// Includes the spectators without a name.
    let count: Int
    let named: [Entry]
    let allowsChat: Bool

    package init(count: Int, named: [Entry], allowsChat: Bool) {
        (self.count, self.named, self.allowsChat) = (count, named, allowsChat)
    }

    package func json() -> [UInt8] {
        ServerMessage.message("spectators", re: nil) { writer in
            writer.number("count", count)
            writer.key("named")
            writer.beginArray()
            for entry in named {
                writer.beginObject()
                entry.write(to: &writer)
                writer.endObject()
            }
            writer.endArray()
            writer.flag("chat", allowsChat)
        }
    }
}
