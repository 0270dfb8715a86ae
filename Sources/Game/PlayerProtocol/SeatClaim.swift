internal import Core
public import Game

/// The content of a seat token: the right of one player to one seat of one room.
public struct SeatClaim: Hashable, Sendable {
    public var room: RoomCode
    public var seat: Seat
    /// Distinguishes a room from a later one with the same code.
    public var roomInstance: UInt64
    /// Increases with each token of the seat. The room stores which ones are still valid.
    public var generation: UInt32
    /// When the token expires, in seconds since 1970.
    public var expires: UInt64

    public init(
        room: RoomCode, seat: Seat, roomInstance: UInt64, generation: UInt32, expires: UInt64
    ) {
        self.room = room
        self.seat = seat
        self.roomInstance = roomInstance
        self.generation = generation
        self.expires = expires
    }
}

extension SeatClaim {
    /// Decodes the plain text of a token.
    init(_ bytes: [UInt8]) throws(WireError) {
        var reader = WireReader(bytes.span.bytes)
        guard let room = RoomCode(number: try reader.fixed()),
            let seat = Seat(Int(try reader.byte()))
        else { throw .badValue }
        self.init(
            room: room, seat: seat, roomInstance: try reader.fixed(),
            generation: try reader.fixed(), expires: try reader.fixed())
        try reader.finish()
    }
}
