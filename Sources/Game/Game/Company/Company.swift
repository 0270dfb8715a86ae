/// The part of a position that outlasts a match: the host, and which match is played.
///
/// The table of every room has one. A table without it plays a single match, and its seats never change.
public struct Company: Sendable {
    /// The options and the secret of the current match.
    public let identity: TableIdentity
    /// Counted from 1.
    public let match: Int
    var host: Guest.Number?
    /// The secret of the first match. The secrets of later matches are derived from it.
    let firstSecret: Seed

    /// Above the subkeys of the first match's hands and of the room's instance number.
    private static let matchSubkeys = 1 << 21

    init(room: RoomCode, options: TableOptions, firstSecret: Seed, match: Int) {
        self.firstSecret = firstSecret
        self.match = match
        identity = TableIdentity(
            room: room, options: options,
            secret: match == 1 ? firstSecret : firstSecret.subkey(Self.matchSubkeys + match))
    }

    /// The same company in another match, or with other options.
    public func playing(match: Int, options: TableOptions? = nil) -> Company {
        var other = Company(
            room: identity.room, options: options ?? identity.options, firstSecret: firstSecret,
            match: match)
        other.host = host
        return other
    }
}
