/// The player or bot that has a seat.
public struct Occupant: Hashable, Sendable {
    public var name: String
    public var isBot: Bool
    public var isOnline: Bool
    /// Set for a player at a table with a `Company`.
    public var guest: Guest?

    /// The pictures among which a player chooses.
    public static let pictureRange = 0...6

    public init(name: String, isBot: Bool, isOnline: Bool = true) {
        self.name = name
        self.isBot = isBot
        self.isOnline = isOnline
    }
}
