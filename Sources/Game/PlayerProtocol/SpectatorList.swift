internal import JSON

/// The `spectators` message: who watches a table.
package struct SpectatorList: Equatable, Sendable {
    package struct Entry: Equatable, Sendable {
        /// The same number as in `latecomers`.
        let ticket: Int
        /// Unlike the ticket, this outlasts a connection. It is the same number as in `people`.
        let person: UInt64
        let name: String
        let picture: UInt8

        package init(ticket: Int, person: UInt64, name: String, picture: UInt8) {
            self.ticket = ticket
            self.person = person
            self.name = name
            self.picture = picture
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
            writer.number("person", person)
        }
    }

    /// Includes the spectators without a name.
    let count: Int
    let named: [Entry]
    let allowsChat: Bool

    package init(count: Int, named: [Entry], allowsChat: Bool) {
        self.count = count
        self.named = named
        self.allowsChat = allowsChat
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

extension ServerMessage {
    /// - Parameter numbers: for each seat; `nil` without a player.
    package static func people(_ numbers: [UInt64?], badges: [Badge?] = []) -> [UInt8] {
        message("people", re: nil) { writer in
            writer.key("seats")
            writer.beginArray()
            for number in numbers { if let number { writer.int(number) } else { writer.null() } }
            writer.endArray()
            if badges.contains(where: { $0 != nil }) { writer.member("badges", encoding: badges) }
        }
    }
}
