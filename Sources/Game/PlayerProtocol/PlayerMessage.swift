public import Game
internal import JSON

/// A message from a client. Its fields are valid, but the table may still refuse it.
public struct PlayerMessage: Equatable, Sendable {
    /// The request, with the fields of its type. A later release may add cases.
    public enum Body: Equatable, Sendable {
        /// Opens a room and takes a seat in it.
        case create(name: String, TableOptions)
        /// Takes a seat in a room; any free one without a `Seat`.
        case join(RoomCode, name: String, Seat?)
        /// Asks the lobby for a seat at any table.
        case quick(name: String)
        /// Returns to the seat of a token.
        ///
        /// - Parameter version: the last version that the client received.
        case resume(token: String, version: UInt64)
        /// Enters a room as a spectator.
        case watch(RoomCode)
        /// A message for the room that the client is in.
        case input(RoomInput)
        /// Asks for a `pong` with the gateway's time.
        case ping
        /// A browser opened the page. The gateway counts its visitors.
        case visit(id: String, daysSinceLast: Int?)
    }

    /// The number that the reply repeats; `nil` if the client expects no reply.
    public var id: Int64?
    /// What the client asks for.
    public var body: Body
    /// What the client sent about itself. Only the messages that enter a room set it.
    public var profile: ClientProfile
    /// The site's token, not yet checked.
    public var auth: String?

    /// Creates a message without checking its fields.
    public init(
        id: Int64?, body: Body, profile: ClientProfile = ClientProfile(), auth: String? = nil
    ) {
        self.id = id
        self.body = body
        self.profile = profile
        self.auth = auth
    }
}

extension PlayerMessage {
    /// Parses one text frame. It allocates only the strings that the message holds.
    ///
    /// - Parameter readsAuth: whether `create`, `join`, `quick` and `watch` have the field `auth`.
    ///   In a message with a token, a missing or invalid `name` is read as an empty one.
    /// - Throws: the error that a server would send back for this frame.
    public init(json bytes: RawSpan, readsAuth: Bool = false) throws(ClientMessageError) {
        let scanner: JSONScanner
        do throws(JSONError) {
            scanner = try JSONScanner(bytes)
        } catch { throw ClientMessageError(code: .badJSON) }
        var head = MessageHead()
        do throws(ClientMessageError) {
            try head.read(scanner)
            self = try Self.message(head, scanner, readsAuth: readsAuth)
        } catch {
            throw ClientMessageError(id: head.id, code: error.code, field: error.field)
        }
    }

    private static func message(_ head: MessageHead, _ scanner: JSONScanner, readsAuth: Bool)
        throws(ClientMessageError) -> Self
    {
        guard let kind = head.kind else { throw ClientMessageError(code: .unknownType) }
        var profile = kind.entersRoom ? try ClientProfile(scanner, of: kind) : ClientProfile()
        let fields = try MessageFields(
            scanner, of: kind, profile: profile,
            readsAuth: readsAuth && kind.entersRoom && kind != .resume)
        if kind == .join { profile.table?.options = fields.options }
        return Self(id: head.id, body: try fields.body(), profile: profile, auth: fields.auth)
    }
}

extension JSONScanner {
    /// Enters the object that a message is.
    @_lifetime(self: copy self)
    mutating func enterMessage() throws(ClientMessageError) {
        do throws(JSONError) {
            try enterObject()
        } catch { throw .wrong("type", "is missing: a message must be a JSON object") }
    }

    /// Reads the next value, a string, and returns the choice of that name, if there is one. A name
    /// may have any length. Up to 15 bytes need no allocation.
    @_lifetime(self: copy self)
    mutating func choice<Choice: RawRepresentable<String>>(among choices: [Choice])
        throws(JSONError) -> Choice?
    {
        do throws(JSONError) {
            let name = try string()
            return choices.first { $0.rawValue == name }
        } catch {
            guard case .loneSurrogate = error else { throw error }
            return nil
        }
    }
}

/// The fields that every message has. They are read first, since a client may write `type` after
/// the fields whose meaning depends on it.
private struct MessageHead {
    var id: Int64?
    /// `nil` if the type is unknown.
    var kind: ClientMessageKind?

    mutating func read(_ scanner: borrowing JSONScanner) throws(ClientMessageError) {
        var scanner = copy scanner
        var hasType = false
        var firstError: ClientMessageError?
        try scanner.enterMessage()
        while scanner.nextMember() {
            // An error does not end the loop: the id may follow, and the reply to a bad message
            // needs it.
            do throws(JSONError) {
                if scanner.key(is: "type") {
                    hasType = true
                    kind = try scanner.choice(among: ClientMessageKind.allCases)
                } else if scanner.key(is: "id"), !scanner.null() {
                    let number = try scanner.int()
                    guard number > 0 else { throw .outOfRange(at: 0) }
                    id = number
                }
            } catch { firstError = firstError ?? .unreadable(scanner.key(), error) }
        }
        if let firstError { throw firstError }
        if !hasType { throw .missing("type") }
    }
}
