internal import Core
internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// The content of the token in a `move` frame, with which a spectator or a queued player keeps the place on a new
/// connection (docs/decisions/network.md#moves).
///
/// It names the session that has the place, and is valid only while that session has it. It also carries the signed
/// user, whose site's token may have expired.
struct MoveTicket: Equatable {
    enum Place: Equatable {
        case room(RoomCode)
        case queue(name: String)
    }

    let identity: SessionIdentity
    let place: Place
    /// In milliseconds since 1970.
    let issuedAt: Int64

    /// Limits how long a ticket stands in for the site's token. A client gets new tickets until it has moved.
    private static let lifetimeMilliseconds: Int64 = 600_000

    func token(sealedBy tokens: SeatTokens) -> String {
        var writer = WireWriter()
        writer.fixed(identity.session.rawValue)
        identity.profile.encode(into: &writer)
        identity.profile.user?.encodeAvoided(into: &writer)
        writer.text(identity.signedName ?? "")
        writer.fixed(issuedAt)
        switch place {
        case .room(let room):
            writer.flags([true])
            writer.fixed(room.number)
        case .queue(let name):
            writer.flags([false])
            writer.text(name)
        }
        return tokens.seal(move: writer.bytes)
    }

    /// - Returns: nil if the text is no valid ticket of this cluster.
    static func open(_ token: String, with tokens: SeatTokens, wallClock: Int64) -> MoveTicket? {
        guard let bytes = tokens.open(move: token), let ticket = try? decode(bytes),
            wallClock < ticket.issuedAt + lifetimeMilliseconds
        else { return nil }
        return ticket
    }

    private static func decode(_ bytes: [UInt8]) throws(WireError) -> MoveTicket {
        var reader = WireReader(bytes.span.bytes)
        var identity = SessionIdentity(session: SessionID(try reader.fixed()))
        identity.profile = try ClientProfile(from: &reader)
        try identity.profile.user?.readAvoided(from: &reader)
        let signedName = try reader.text(maxBytes: PlayerText.nameBytesMax)
        identity.signedName = signedName.isEmpty ? nil : signedName
        let issuedAt: Int64 = try reader.fixed()
        let place: Place
        if try reader.flags(count: 1)[0] {
            guard let room = RoomCode(number: try reader.fixed()) else { throw .badValue }
            place = .room(room)
        } else {
            place = .queue(name: try reader.text(maxBytes: PlayerText.nameBytesMax))
        }
        return MoveTicket(identity: identity, place: place, issuedAt: issuedAt)
    }
}
