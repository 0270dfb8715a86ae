internal import Core
internal import Game
internal import PlayerProtocol

/// Reads the rooms that releases up to 0.5.0 stored without a `Company`, and their tokens.
///
/// Such a room had no record of its creator and its spectators. Its players never changed seats and had no
/// numbers, so a token named a seat, and its generation was only a serial number.
enum ConvertedRoom {
    /// The number for the player on seat 0. No former generation reaches into the range from here on.
    private static let firstNumber = Guest.numberMax / 2

    static func number(of seat: Seat) -> PlayerNumber { firstNumber + PlayerNumber(seat.index) }

    static func table(from stored: Table) throws(WireError) -> Table {
        guard let table = stored.addingCompany({ Guest(number: number(of: $0), picture: 0) }) else {
            throw .badValue
        }
        return table
    }

    static func players(from stored: InlineArray<4, Players.Place>) -> Players {
        // A seat also kept the session and the tokens of its last player.
        let places = InlineArray<4, Players.Place> {
            stored[$0].player == nil ? Players.Place() : stored[$0]
        }
        return Players(
            places: places, lapsed: [], latestNumber: number(of: Seat.all[3]), creatorKey: 0)
    }

    /// This also holds after the room has been stored again.
    static func isConverted(_ room: borrowing RoomState) -> Bool {
        room.players.creatorKey == 0 && room.players.latestNumber >= firstNumber
    }

    /// Makes a token from before the conversion name the player who had its seat then.
    static func translate(_ claim: SeatClaim, in room: borrowing RoomState) -> SeatClaim {
        guard isConverted(room), TokenIssuer.player(in: claim.generation) < firstNumber else {
            return claim
        }
        var claim = claim
        claim.generation = TokenIssuer.generation(
            serial: TokenIssuer.serial(in: claim.generation), of: number(of: claim.seat))
        return claim
    }
}
