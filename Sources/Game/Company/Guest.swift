/// What a table of level 2 stores about a person besides name and connection.
public struct Guest: Hashable, Sendable {
    /// Counts the persons of a room from 1, in the order in which they sat down.
    public typealias Number = UInt32

    public enum Absence: UInt8, Sendable {
        case present
        /// A bot plays for the person.
        case standIn
        /// A bot plays, and a watcher may take the seat.
        case open
    }

    public let number: Number
    public let picture: UInt8
    public var absence = Absence.present
    /// Whether the person asked for a rematch.
    public var isReady = false

    /// A token's generation has 20 bits for the number.
    public static let numberMax: Number = (1 << 20) - 1

    public init(number: Number, picture: UInt8) {
        self.number = number
        self.picture = picture
    }
}

extension Occupant {
    /// Whether the seat is a bot's, or a bot stands in for its person.
    public var isPlayedByBot: Bool { isBot || (guest?.absence ?? .present) != .present }
    public var isOpen: Bool { isBot || guest?.absence == .open }
}
