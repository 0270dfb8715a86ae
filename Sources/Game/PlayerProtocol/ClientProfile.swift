public import Core
internal import Game

/// What a client sends about itself when it enters a room.
public struct ClientProfile: Equatable, Sendable {
    /// Every message and frame has room for a profile, so the user is stored elsewhere.
    private indirect enum Box: Equatable {
        case user(SignedUser)
    }

    private var box: Box?
    /// The level of the protocol that the client understands: 1 or 2.
    public var level: Int
    /// A random number above 0 that the client keeps, by which a room recognises its player.
    public var key: UInt64?
    /// The number of the player's picture.
    public var picture: UInt8?

    /// The user whose token the gateway has checked. No field of a client's message sets it.
    public var user: SignedUser? {
        get { if case .user(let user) = box { user } else { nil } }
        set { box = newValue.map { .user($0) } }
    }

    /// Creates a profile; by default that of a client of level 1.
    public init(level: Int = 1, picture: UInt8? = nil, key: UInt64? = nil) {
        self.level = level
        self.picture = picture
        self.key = key
    }

    /// Writes the profile in the binary form that nodes exchange.
    public func encode(into writer: inout WireWriter) {
        writer.flags([level > 1, picture != nil, key != nil, box != nil])
        if let picture { writer.byte(picture) }
        if let key { writer.fixed(key) }
        user?.encode(into: &writer)
    }

    /// Reads what ``encode(into:)`` wrote.
    public init(from reader: inout WireReader) throws(WireError) {
        let flags = try reader.flags(count: 4)
        level = flags[0] ? 2 : 1
        if flags[1] { picture = try reader.picture() }
        if flags[2] { key = try reader.fixed(UInt64.self) }
        if flags[3] { user = try SignedUser(from: &reader) }
    }
}
