/// The properties of a table that never change during a match: room, options and secret.
public struct TableIdentity: Hashable, Sendable {
    public let room: RoomCode
    public let options: TableOptions
    /// All deals of the match are derived from it with `Seed.subkey`.
    public let secret: Seed

    public init(room: RoomCode, options: TableOptions, secret: Seed) {
        self.room = room
        self.options = options
        self.secret = secret
    }

    public var variant: Variant { Variant(options.houseRules) }

    /// The time limit of a turn; `nil` without one.
    public var turnMilliseconds: Int? {
        options.turnSeconds == 0 ? nil : options.turnSeconds * 1_000
    }
}
