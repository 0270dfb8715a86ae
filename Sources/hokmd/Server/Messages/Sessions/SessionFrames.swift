internal import Core
public import Game
public import Link
public import PlayerProtocol

/// Identifies one player's connection. Each event loop of a gateway starts at a random number and
/// counts up, so that no two connections in a cluster have the same ID, even after restarts.
public struct SessionID: Hashable, Sendable {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public func _rawHashValue(seed: Int) -> Int { rawValue.plainHash(seed: seed) }
}

/// Identifies the connection on which a gateway's frames reach a server: a link, or an event loop
/// in the same process. The server's answers go back on the same connection or are dropped.
public struct GatewayID: Hashable, Sendable {
    public let rawValue: Int

    public init(_ rawValue: Int) { self.rawValue = rawValue }
}

/// A message from a gateway to the server that runs a room or the lobby.
public enum GatewayFrame: Equatable, Sendable {
    /// The session asks for a place in a room.
    ///
    /// - Parameter id: the `id` of the client's message, which the answer must repeat.
    case attach(SessionID, id: Int64?, RoomCode, Attach, ClientProfile = ClientProfile())
    /// An input of the player.
    ///
    /// - Parameter index: numbers the session's inputs from 1.
    case input(SessionID, id: Int64?, RoomCode, index: UInt64, RoomInput)
    case detach(SessionID, RoomCode)
    /// The session asked for a seat, but its player was told that there is none. If the room
    /// reserved a seat anyway, it must release it.
    case withdraw(SessionID, RoomCode)
    /// The player waits for a seat.
    ///
    /// - Parameters:
    ///   - wasFull: whether the server to which the lobby had sent the player had no free seat.
    ///   - user: set if the player waits for the matchmaker, which takes no `preferences`.
    ///   - replaces: the client's former session, whose place in the queue this one takes.
    case seek(
        SessionID, id: Int64?, name: String, wasFull: Bool = false, user: SignedUser? = nil,
        preferences: QuickPreferences = QuickPreferences(), replaces: SessionID? = nil,
        confirmation: Confirmation = .unsupported)
    /// Answers `drawn`: the client has given a sign of life since.
    case present(SessionID)
    /// The player no longer waits for a seat.
    case abandon(SessionID)
    /// A message that is returned unchanged by the owner of the room's code or, without a code, by
    /// the owner of the lobby.
    case echo(SessionID, RoomCode?, isBinary: Bool, [UInt8])

    public var session: SessionID {
        switch self {
        case .attach(let session, _, _, _, _), .input(let session, _, _, _, _),
            .detach(let session, _), .withdraw(let session, _),
            .seek(let session, _, _, _, _, _, _, _),
            .present(let session), .abandon(let session),
            .echo(let session, _, _, _):
            session
        }
    }
}

/// How a session enters a room.
public enum Attach: Equatable, Sendable {
    case create(name: String, TableOptions)
    case join(name: String, Seat?)
    /// The player was sent by the lobby. A missing room is created only if `isNew` is set, which
    /// means that the lobby has just chosen its code.
    case quick(name: String, isNew: Bool)
    /// The player was sent by the matchmaker. A missing room is created.
    ///
    /// - Parameter players: the seats of all humans at the table, in ascending order.
    case matched(name: String, Seat, players: [Seat])
    /// - Parameter version: the latest version that the client has seen.
    case resume(SeatClaim, version: UInt64)
    case watch
    /// The session takes the place that the client's former session has as a spectator.
    case replace(SessionID, version: UInt64)
    /// The session was in the room but lost its server. The room sends what the session missed. The
    /// inputs without an acknowledgement follow this frame.
    case rejoin(Rejoin)

    /// Whether the lobby holds a seat for the player until it learns of his arrival.
    public var isFromLobby: Bool {
        switch self {
        case .quick, .matched: true
        case .create, .join, .resume, .watch, .replace, .rejoin: false
        }
    }
}

/// Identifies a session that was in a room before.
public struct Rejoin: Equatable, Sendable {
    public var viewer: Viewer
    /// Distinguishes the room from a later one with the same code.
    public var roomInstance: UInt64
    /// The latest version that was sent to the player.
    public var version: UInt64

    public init(viewer: Viewer, roomInstance: UInt64, version: UInt64) {
        self.viewer = viewer
        self.roomInstance = roomInstance
        self.version = version
    }
}

/// What a session must know about its room.
public struct Attached: Equatable, Sendable {
    public var room: RoomCode
    /// `nil` for a spectator.
    public var seat: Seat?
    public var roomInstance: UInt64
    /// The version of the state in the answer, or the version that the following frames continue
    /// from.
    public var version: UInt64

    public init(room: RoomCode, seat: Seat?, roomInstance: UInt64, version: UInt64) {
        self.room = room
        self.seat = seat
        self.roomInstance = roomInstance
        self.version = version
    }
}

/// A message from a room or the lobby to a gateway.
public enum RoomFrame: Equatable, Sendable {
    /// The session is now in the room. The message is the client's `joined`, or `nil` for a
    /// `rejoin`.
    case attached(SessionID, Attached, message: [UInt8]?)
    /// The session is not in the room.
    case refused(SessionID, ErrorCode)
    /// This server does not own the room in its newest view, so the gateway must ask the owner.
    /// Inputs without an acknowledgement were not applied here.
    case moved(SessionID)
    /// Answers a `rejoin`: the room does not exist. Either both servers that held it have failed,
    /// or it has ended.
    case lost(SessionID)
    /// The room is paused (`true`) because no other server can store a copy, or it continues
    /// (`false`).
    case paused([SessionID], Bool)
    /// The room's code is in use. The gateway must draw another.
    case codeTaken(SessionID)
    /// One message for several sessions: the events of a commit with their version, or a message
    /// without events.
    case output([SessionID], version: UInt64?, message: [UInt8])
    /// An input was handled. The message is `nil` if the client asked for no reply.
    case acknowledged(SessionID, index: UInt64, message: [UInt8]?)
    case close(SessionID, CloseCode)
    /// The player's position in the queue. Only the first frame has the `id` of the client's
    /// `quick` message.
    case queued(SessionID, id: Int64?, position: Int)
    /// So many more users must come before the user's pool can fill a table.
    case missing(SessionID, count: Int)
    /// The lobby found a room, or chose a code for a new one. The session must attach to it with
    /// `quick`.
    case matched(SessionID, RoomCode, isNew: Bool)
    /// The request would take a place from another session, and nothing was changed. The gateway repeats it with
    /// `Confirmation.given` once the client has given a sign of life.
    case contested(SessionID)
    /// The matchmaker has drawn a table with this user. The gateway sends `present` after the next sign of life.
    case drawn(SessionID)
    /// The user waits no more, because this match has used the entry.
    case entryUsed(SessionID, RoomCode, match: String)
    /// The matchmaker formed a table. The session must attach to it with `matched`.
    case assigned(SessionID, RoomCode, Seat, players: [Seat])
    /// The returned payload of an `echo`.
    case echoed(SessionID, isBinary: Bool, [UInt8])
}

/// Accepts the frames of a gateway's event loop for the rooms of this process. An implementation
/// MUST keep their order.
public protocol RoomsPort: Sendable {
    func send(_ frames: [GatewayFrame], from gateway: GatewayID)
}

/// Accepts the frames of rooms for a gateway's event loop. An implementation MUST keep their order.
public protocol GatewayPort: Sendable {
    func deliver(_ frames: [RoomFrame])
    /// Passes on the server's latest load report.
    func record(_ load: NodeReport.Load)
}
