public import Core

/// A public table at which a newcomer can get a seat, at once or at the next deal.
public struct OpenTable: Equatable, Sendable {
    public struct Player: Equatable, Sendable {
        /// Nil for a signed user, since the list of tables needs no token.
        public let name: String?
        public let picture: UInt8

        public init(name: String?, picture: UInt8) {
            self.name = name
            self.picture = picture
        }
    }

    public let room: RoomID
    public let target: Int
    /// 0 before the match.
    public let hand: Int
    public let score: [UInt8]
    /// The open seats for which no spectator waits yet.
    public let seats: Int
    public let players: [Player]

    /// A page shows a handful, and each load report of the lobby's server carries them.
    public static let listedMax = 12

    // The limits of the game, which this target does not import. A test compares them.
    static let targetMax = 25
    static let seatsMax = 4
    static let nameBytesMax = 96
    static let pictureMax = 6

    public init(
        room: RoomID, target: Int, hand: Int, score: [UInt8], seats: Int, players: [Player]
    ) {
        self.room = room
        self.target = target
        self.hand = hand
        self.score = score
        self.seats = seats
        self.players = players
    }

    public var isRunning: Bool { hand > 0 }

    package func encode(into writer: inout WireWriter) {
        room.write(to: &writer)
        for number in [target, hand, seats] { writer.count(number) }
        writer.bytes(score)
        writer.count(players.count)
        for player in players {
            writer.text(player.name ?? "")
            writer.byte(player.picture)
        }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        room = try RoomID(from: &reader)
        target = try reader.count(max: Self.targetMax)
        hand = try reader.count(max: Int(Int32.max))
        seats = try reader.count(max: Self.seatsMax)
        score = try reader.bytes(max: Self.seatsMax)
        var players: [Player] = []
        for _ in 0..<(try reader.count(max: Self.seatsMax)) {
            let name = try reader.text(maxBytes: Self.nameBytesMax)
            let picture = UInt8(try reader.count(max: Self.pictureMax))
            players.append(Player(name: name.isEmpty ? nil : name, picture: picture))
        }
        self.players = players
    }
}
