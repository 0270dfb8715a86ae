/// What a table with a `Company` stores about a player besides name and connection.
public struct Guest: Hashable, Sendable {
    /// Counts the players of a room from 1, in the order in which they sat down.
    public typealias Number = UInt32

    public enum Absence: UInt8, Sendable {
        case present
        /// A bot plays for the player.
        case standIn
        /// A bot plays, and a spectator may take the seat.
        case open
    }

    public let number: Number
    public let picture: UInt8
    public var absence = Absence.present
    /// Whether the player asked for a rematch.
    public var isReady = false

    /// A token's generation has 20 bits for the number.
    public static let numberMax: Number = (1 << 20) - 1

    public init(number: Number, picture: UInt8) {
        self.number = number
        self.picture = picture
    }
}

extension Occupant {
    /// Whether the seat is a bot's, or a bot stands in for its player.
    public var isPlayedByBot: Bool { isBot || (guest?.absence ?? .present) != .present }
    public var isOpen: Bool { isBot || guest?.absence == .open }
}
