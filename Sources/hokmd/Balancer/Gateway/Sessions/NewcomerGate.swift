internal import Core
internal import Game

/// Decides whether an event loop of a gateway refuses new tables and spectators: while it is
/// overloaded, and while the players of another balancer queue for their TLS handshakes.
struct NewcomerGate {
    var isOverloaded = false
    var hasHandshakeQueue = false
    /// The rooms whose players have returned in the present queue. Each counts once, so that a client
    /// can't keep the gate closed with a few tokens.
    private var rooms: Set<RoomCode> = []
    private var lastReturn = Instant.origin

    /// Fewer rooms are ordinary reconnections.
    static let roomsMin = 32
    private static let roomsMax = 1 << 16
    private static let closedFor = Duration.seconds(1)
    private static let forgottenAfter = Duration.seconds(60)

    /// Counts a player with a valid seat token.
    mutating func recordReturn(to room: RoomCode, now: Instant) {
        if lastReturn.advanced(by: Self.forgottenAfter) < now { rooms = [] }
        guard hasHandshakeQueue, rooms.count < Self.roomsMax, rooms.insert(room).inserted else {
            return
        }
        lastReturn = now
    }

    func isClosed(at now: Instant) -> Bool {
        isOverloaded
            || hasHandshakeQueue && rooms.count >= Self.roomsMin
                && now < lastReturn.advanced(by: Self.closedFor)
    }
}
