internal import Game
internal import PlayerProtocol

/// Issues and reads seat tokens. A token names its player and has a serial number (`ValidTokens`).
///
/// A `SeatClaim` has no field for a player. So its `generation` has the player's number
/// in the upper 20 bits and the serial number in the lower 12. The room's record
/// stores a generation in the same way.
struct TokenIssuer {
    var sealer: SeatTokens
    /// The lineage of the present view.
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

    static func player(in generation: UInt32) -> PlayerNumber { generation >> serialBits }

    static func serial(in generation: UInt32) -> UInt32 { generation % (1 << serialBits) }

    /// The newer one of the seat's two valid tokens.
    func newest(_ valid: ValidTokens, for seat: Seat, at table: borrowing Table) -> String {
        let player = table.position.number(on: seat)
        let serial = valid.serial + (valid.serial < Self.serialMax ? 1 : 0)
        return sealer.seal(
            SeatClaim(
                room: table.identity.room, seat: seat, roomInstance: table.identity.instance,
                generation: Self.generation(serial: serial, of: player),
                expires: latest + RoomSettings.tokenLifetimeSeconds))
    }

    /// - Returns: `nil` if the token has expired, or is for another room with the same code.
    func read(_ claim: SeatClaim, at table: borrowing Table, mayExpire: Bool) -> (
        PlayerNumber, serial: UInt32
    )? {
        guard !mayExpire || claim.expires > earliest, let company = table.position.company else {
            return nil
        }
        // A token has the instance number of the match in which it was issued.
        let isOfRoom = (1...company.match).reversed().prefix(Self.matchesMax).contains {
            company.playing(match: $0).identity.instance == claim.roomInstance
        }
        guard isOfRoom else { return nil }
        return (Self.player(in: claim.generation), Self.serial(in: claim.generation))
    }
}
