internal import Core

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

extension TableIdentity {
    func encode(into writer: inout WireWriter) {
        writer.fixed(room.number)
        writer.byte(UInt8(options.target))
        writer.varint(UInt64(options.turnSeconds))
        writer.varint(options.botsAfterSeconds.map { UInt64($0) + 1 } ?? 0)
        writer.byte(options.isPublic ? 1 : 0)
        writer.raw(secret.bytes)
    }

    init(from reader: inout WireReader, houseRules: HouseRules) throws(WireError) {
        guard let room = RoomCode(number: try reader.fixed()) else { throw .badValue }
        var options = TableOptions()
        options.houseRules = houseRules
        options.target = Int(try reader.byte())
        options.turnSeconds = try reader.count(max: TableOptions.turnSecondsRange.upperBound)
        let botsAfter = try reader.count(max: TableOptions.botsAfterSecondsRange.upperBound + 1)
        options.botsAfterSeconds = botsAfter == 0 ? nil : botsAfter - 1
        let flags = try reader.byte()
        guard flags <= 1, TableOptions.targetRange.contains(options.target) else {
            throw .badValue
        }
        options.isPublic = flags == 1
        guard let secret = Seed(bytes: try reader.take(Seed.byteCount)) else { throw .badValue }
        self.init(room: room, options: options, secret: secret)
    }
}
