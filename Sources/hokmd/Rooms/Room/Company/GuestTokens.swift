internal import Game
internal import PlayerProtocol

/// Issues and reads the tokens of a room of level 2, where a token follows its person.
///
/// The high bits of a token's generation are the guest's number, and only they select the seat.
/// A token also has the seat and the match's instance number as of its issue, and members get a
/// new one when these change. So a server of release 0.1.0 that continues the room accepts the
/// newest token, and no token opens another person's seat there.
struct GuestTokens {
    let sealer: SeatTokens
    /// Seconds since 1970.
    let wallClock: UInt64

    private static let resumeBits: UInt32 = 12
    /// After this many resumes a guest's token stops changing, well below the next guest's tokens.
    private static let resumesMax: UInt32 = 4_000
    /// A token is valid for this many matches. Checking one takes two hashes.
    private static let matchesMax = 256

    static func first(of guest: Guest.Number) -> SeatTokensIssued {
        SeatTokensIssued(current: guest << resumeBits)
    }

    /// - Returns: `nil` if the token is for another room with the same code.
    static func guest(of claim: SeatClaim, in company: Company) -> Guest.Number? {
        let isOfRoom = (1...company.match).reversed().prefix(matchesMax).contains {
            company.playing(match: $0).identity.instance == claim.roomInstance
        }
        return isOfRoom ? claim.generation >> resumeBits : nil
    }

    /// The newer one of the seat's two valid tokens.
    func newest(_ issued: SeatTokensIssued, for seat: Seat, of identity: TableIdentity) -> String {
        let canChange = issued.current % (1 << Self.resumeBits) < Self.resumesMax
        return sealer.seal(
            SeatClaim(
                room: identity.room, seat: seat, roomInstance: identity.instance,
                generation: issued.current + (canChange ? 1 : 0),
                expires: wallClock + RoomSettings.tokenLifetimeSeconds))
    }
}
