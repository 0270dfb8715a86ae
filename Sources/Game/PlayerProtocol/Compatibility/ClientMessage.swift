public import Game
internal import Requests

/// A message from a client. Its fields are valid, but the table may still refuse it.
public struct ClientMessage: Equatable, Sendable {
    /// The request, with the fields of its type.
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
        case input(PlayerInput)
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
    /// The site's token, not yet checked. Only ``init(json:readsAuth:)`` sets it.
    public var auth: String?

    /// Creates a message without checking its fields.
    public init(id: Int64?, body: Body, profile: ClientProfile = ClientProfile()) {
        self.id = id
        self.body = body
        self.profile = profile
    }
}

/// What a player in a room can send: moves, chat, and requests to add bots or to leave.
public enum PlayerInput: Equatable, Sendable {
    /// A request of level 2.
    case table(TableRequest)
    /// Fills the free seats with bots.
    case bots
    /// The hakem names the trump suit.
    case trump(Suit)
    /// Plays a card. With a mark, the move is refused as stale in any other turn.
    case play(Card, TurnMark?)
    /// A move that only house rules allow. The mark is that of `play`.
    case house(HouseMove, TurnMark?)
    /// A line of chat.
    case say(String)
    /// A reaction, by its name.
    case emote(String)
    /// Leaves the room, or the queue of the lobby.
    case leave
}

extension ClientMessage {
    /// Parses one text frame. It allocates only the strings that the message holds.
    ///
    /// - Throws: the error that a server would send back for this frame.
    public init(json bytes: RawSpan) throws(ClientMessageError) {
        try self.init(json: bytes, readsAuth: false)
    }

    /// Parses one text frame for a server that may accept the tokens of a site.
    ///
    /// - Parameter readsAuth: whether `create`, `join`, `quick` and `watch` have the field `auth`.
    ///   In a message with a token, a missing or invalid `name` is read as an empty one.
    public init(json bytes: RawSpan, readsAuth: Bool) throws(ClientMessageError) {
        let message = try PlayerMessage(json: bytes, readsAuth: readsAuth)
        id = message.id
        profile = message.profile
        auth = message.auth
        switch message.body {
        case .create(let name, let options): body = .create(name: name, options)
        case .join(let room, let name, let seat): body = .join(room, name: name, seat)
        case .quick(let name): body = .quick(name: name)
        case .resume(let token, let version): body = .resume(token: token, version: version)
        case .watch(let room): body = .watch(room)
        case .ping: body = .ping
        case .visit(let id, let days): body = .visit(id: id, daysSinceLast: days)
        case .input(.bots): body = .input(.bots)
        case .input(.trump(let suit)): body = .input(.trump(suit))
        case .input(.play(let card, let mark)): body = .input(.play(card, mark))
        case .input(.house(let move, let mark)): body = .input(.house(move, mark))
        case .input(.say(let text)): body = .input(.say(text))
        case .input(.emote(let name)): body = .input(.emote(name))
        case .input(.leave): body = .input(.leave)
        case .input(.table(let request)):
            guard let released = TableRequest(request) else {
                throw ClientMessageError(id: message.id, code: .unknownType)
            }
            body = .input(.table(released))
        }
    }
}
