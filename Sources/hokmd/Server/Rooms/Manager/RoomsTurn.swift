internal import Core
internal import Game
internal import Link
internal import PlayerProtocol
internal import RoomMessages

/// One turn of `RoomManager`: the time at which it runs, and what it produces.
struct RoomsTurn {
    /// A monotonic clock in milliseconds.
    private(set) var now = Instant.longAgo
    var tokens: TokenIssuer
    /// Nil while a server that has just started waits for the list.
    var revocations: Revocations? = Revocations()
    var effects: [RoomEffect] = []
    var counters = Counts()
    /// Players who hold a seat, and are connected or have just lost their connection.
    var players = 0
    /// Players who hold a seat, however long they have been away.
    var heldSeats = 0

    mutating func advance(to now: Instant) {
        self.now = max(self.now, now)
    }

    mutating func note(_ room: RoomCode, _ event: RoomNote.Event, lasting time: Duration = .zero) {
        effects.append(.note(RoomNote(room, event, lasting: time)))
    }

    mutating func send(_ frame: RoomFrame, to gateway: GatewayID) {
        effects.append(.send(gateway, frame))
    }

    mutating func send(_ frame: PeerFrame, to server: ServerInstance) {
        effects.append(.peer(server, frame))
    }
}
