internal import Game
internal import JSON

/// Writes the server's messages to clients, except `joined` and `events`.
public enum ServerMessage {
    /// The reply to an input that was committed.
    public static func ok(re id: Int64, version: UInt64) -> [UInt8] {
        message("ok", re: id) { writer in
            writer.key("version")
            writer.int(version)
        }
    }

    /// The reply to a message that was refused.
    ///
    /// - Parameter id: `nil` if the client's message had no id that could be read.
    public static func error(re id: Int64?, _ code: ErrorCode) -> [UInt8] {
        error(re: id, code: code.rawValue, text: code.text)
    }

    /// An error with a code that ``ErrorCode`` does not list, such as the refusal of a site's token.
    public static func error(re id: Int64?, code: String, text: String) -> [UInt8] {
        message("error", re: id) { writer in
            writer.key("code")
            writer.string(code)
            writer.key("message")
            writer.string(text)
        }
    }

    /// The error `bad_message`, with the field that caused it.
    public static func badMessage(re id: Int64?, _ field: WrongField) -> [UInt8] {
        message("error", re: id) { writer in
            writer.key("code")
            writer.string(ErrorCode.badMessage.rawValue)
            writer.key("field")
            writer.string(field.path)
            writer.key("message")
            writer.string("the field \(field.path) \(field.problem)")
        }
    }

    /// The reply to `ping`.
    ///
    /// - Parameter time: milliseconds since 1970.
    public static func pong(re id: Int64?, time: Int64) -> [UInt8] {
        message("pong", re: id) { writer in
            writer.key("time_ms")
            writer.int(time)
        }
    }

    /// Tells a client its place in the lobby's queue.
    ///
    /// - Parameters:
    ///   - id: the id of the `quick` request in the first reply; `nil` when only the position has
    ///     changed.
    ///   - position: the place in the queue, from 1.
    public static func queued(re id: Int64?, position: Int) -> [UInt8] {
        message("queued", re: id) { writer in
            writer.key("position")
            writer.int(position)
        }
    }

    /// The time until the wait for players ends; `nil` if it no longer will.
    ///
    /// - Parameter bringsBots: whether bots then take the free seats. Otherwise the match is called off.
    package static func countdown(_ time: Int64?, bringsBots: Bool) -> [UInt8] {
        let left = time.map { max(0, $0) }
        return message("countdown", re: nil) { writer in
            writer.member("bots_ms", encoding: bringsBots ? left : nil)
            if !bringsBots { writer.member("join_ms", encoding: left) }
        }
    }

    /// Asks a client to continue on a new connection.
    ///
    /// - Parameter token: what a client without a seat sends in `resume`.
    package static func move(token: String) -> [UInt8] {
        // Not `token`: a client may store that field of any frame as its seat's token.
        message("move", re: nil) { writer in
            writer.key("move_token")
            writer.string(token)
        }
    }

    /// Tells the players that the room is paused.
    public static func waiting(reason: String) -> [UInt8] {
        message("waiting", re: nil) { writer in
            writer.key("reason")
            writer.string(reason)
        }
    }

    /// Tells the players that the room continues after a pause.
    public static func running() -> [UInt8] {
        message("running", re: nil) { _ in }
    }

    /// A text for the player that answers no request.
    ///
    /// - Parameter code: identifies notices that clients show in their own words or language.
    public static func notice(_ text: String, code: StaticString? = nil) -> [UInt8] {
        message("notice", re: nil) { writer in
            if let code {
                writer.key("code")
                writer.string("\(code)")
            }
            writer.key("text")
            writer.string(text)
        }
    }

    static func message(
        _ type: StaticString, re id: Int64?, _ fields: (inout JSONWriter) -> Void
    ) -> [UInt8] {
        var writer = JSONWriter(reserving: 128)
        writer.beginObject()
        writer.type(type)
        if let id {
            writer.key("re")
            writer.int(id)
        }
        fields(&writer)
        writer.endObject()
        return writer.bytes
    }
}
