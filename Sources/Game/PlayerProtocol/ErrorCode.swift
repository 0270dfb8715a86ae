public import Game

/// The `code` of an `error` message. ``text`` explains each, and docs/protocol.md lists them.
public enum ErrorCode: String, Error, CaseIterable, Sendable {
    case badJSON = "bad_json"
    case badMessage = "bad_message"
    case unknownType = "unknown_type"
    case notJoined = "not_joined"
    case alreadyJoined = "already_joined"
    case badName = "bad_name"
    case badRoom = "bad_room"
    case noSuchRoom = "no_such_room"
    case roomFull = "room_full"
    case seatTaken = "seat_taken"
    case badToken = "bad_token"
    case notTheHost = "not_the_host"
    case seatsLocked = "seats_locked"
    case removed
    case noReplay = "no_replay"
    case nameRefused = "name_refused"
    case textRefused = "text_refused"
    case tooManyRooms = "too_many_rooms"
    case tooManyTries = "too_many_tries"
    case notSupported = "not_supported"
    case notYourTurn = "not_your_turn"
    case notTheHakem = "not_the_hakem"
    case cardNotInHand = "card_not_in_hand"
    case stale
    case mustFollowSuit = "must_follow_suit"
    case badCard = "bad_card"
    case badSuit = "bad_suit"
    case matchOver = "match_over"
    case notStarted = "not_started"
    case rateLimited = "rate_limited"
    case overloaded
    case unavailable
    case notAllowed = "not_allowed"
    case badEntry = "bad_entry"
    case muted

    /// The `message` of the `error`: the reason in English.
    public var text: String {
        switch self {
        case .badJSON: "this is not JSON"
        case .badMessage: "a field is missing or has the wrong type"
        case .unknownType: "there is no message of this type"
        case .notJoined: "join a room first"
        case .alreadyJoined: "this connection has joined a room already"
        case .badName: "a name has 1 to 24 characters and no control characters"
        case .badRoom: "a room's code has six characters, without I, L, O and U"
        case .noSuchRoom: "there is no such room"
        case .roomFull: "the room is full"
        case .seatTaken: "another player has this seat"
        case .badToken: "this token is not valid, or no longer valid"
        case .notTheHost: "only the host may do this"
        case .seatsLocked: "seats and options cannot change until the match is over"
        case .removed: "the host removed you from this table"
        case .noReplay: "there is no finished match with this hand"
        case .nameRefused: "this server does not allow this name"
        case .textRefused: "this server does not allow this text"
        case .tooManyRooms: "your address opened too many rooms; try again later"
        case .tooManyTries: "your address tried too many rooms; try again later"
        case .notSupported: "not possible until all servers are upgraded"
        case .notYourTurn: "it is not your turn to do this"
        case .notTheHakem: "only the hakem names the trump"
        case .cardNotInHand: "you do not hold this card"
        case .stale: "it is too late for this"
        case .mustFollowSuit: "you have a card of the suit led and must play one"
        case .notAllowed: "the rules of this table do not allow this"
        case .badEntry: "the token's entry is used, withdrawn or expired"
        case .muted: "the site has muted you"
        case .badCard: "a card is a rank (2-9, T, J, Q, K, A) and a suit (S, H, D, C)"
        case .badSuit: "a suit is S, H, D or C"
        case .matchOver: "the match is over"
        case .notStarted: "the match has not begun"
        case .rateLimited: "too many messages; slow down"
        case .overloaded: "this server is full; try again later"
        case .unavailable: "the room cannot be reached now; try again"
        }
    }

    /// The code that a client receives when the table refuses its action.
    public init(_ violation: RuleViolation) {
        self =
            switch violation {
            case .seatTaken: .seatTaken
            case .roomFull: .roomFull
            case .seatEmpty: .notJoined
            case .notStarted: .notStarted
            case .stale: .stale
            case .notYourTurn: .notYourTurn
            case .notTheHakem: .notTheHakem
            case .cardNotInHand: .cardNotInHand
            case .mustFollowSuit: .mustFollowSuit
            case .notAllowed: .notAllowed
            case .matchOver: .matchOver
            }
    }
}
