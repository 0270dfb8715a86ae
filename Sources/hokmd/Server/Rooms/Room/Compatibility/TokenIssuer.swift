internal import Game
internal import PlayerProtocol

/// Issues and reads seat tokens. A token names its holder and has a serial number (`ValidTokens`).
///
/// The released `SeatClaim` has no field for a player. So its `generation` has the player's number
/// in the upper 20 bits and the serial number in the lower 12. For a table without players' numbers
/// it is the serial number alone. The room's record stores a generation in the same way.
struct TokenIssuer {
    enum Holder {
        case seat(Seat)
        /// The token follows this player to another seat.
        case player(PlayerNumber)
    }

    var sealer: SeatTokens
    /// That of the present view.
    var lineage: UInt64 = 0
    /// Seconds since 1970, as of the latest frame.
    var wallClock: UInt64 = 0
    /// The seconds by which `wallClock` is ahead of the `SteadyClock`.
    var clockLead: Int64 = 0

    /// The time that a check for expiry uses.
    var earliest: UInt64 { wallClock - min(wallClock, UInt64(clamping: clockLead)) }
    /// The time at which a new lifetime starts.
    var latest: UInt64 { wallClock + UInt64(clamping: -clockLead) }

    private static let serialBits: UInt32 = 12
    /// After this many resumes a player's token stops changing, so that its serial number fits.
    private static let serialMax: UInt32 = 4_000
    /// A token is valid for this many matches. Checking one takes two hashes.
    private static let matchesMax = 256

    static func generation(serial: UInt32, of player: PlayerNumber?) -> UInt32 {
        (player ?? 0) << serialBits + serial
    }

    /// For a generation that has a player's number.
    static func serial(in generation: UInt32) -> UInt32 { generation % (1 << serialBits) }

    /// The newer one of the seat's two valid tokens.
    func newest(_ valid: ValidTokens, for seat: Seat, at table: borrowing Table) -> String {
        let player = table.position.number(on: seat)
        let serial = valid.serial + (player == nil || valid.serial < Self.serialMax ? 1 : 0)
        return sealer.seal(
            SeatClaim(
                room: table.identity.room, seat: seat, roomInstance: table.identity.instance,
                generation: Self.generation(serial: serial, of: player),
                expires: latest + RoomSettings.tokenLifetimeSeconds))
    }

    /// - Returns: `nil` if the token has expired, or is for another room with the same code.
    func read(_ claim: SeatClaim, at table: borrowing Table, mayExpire: Bool) -> (
        Holder, serial: UInt32
    )? {
        guard !mayExpire || claim.expires > earliest else { return nil }
        guard let company = table.position.company else {
            return claim.roomInstance == table.instance
                ? (.seat(claim.seat), claim.generation) : nil
        }
        // A token has the instance number of the match in which it was issued.
        let isOfRoom = (1...company.match).reversed().prefix(Self.matchesMax).contains {
            company.playing(match: $0).identity.instance == claim.roomInstance
        }
        guard isOfRoom else { return nil }
        return (.player(claim.generation >> Self.serialBits), Self.serial(in: claim.generation))
    }
}
