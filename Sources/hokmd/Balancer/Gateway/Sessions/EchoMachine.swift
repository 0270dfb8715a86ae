internal import Core
internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// An echo connection whose messages travel to the server that owns a room's code and back. It
/// measures the complete path of a message. The type does no I/O.
///
/// It survives a server's death like a player's session: messages without an echo are sent to the
/// next owner, and the client receives each echo once.
struct EchoMachine {
    private struct Message {
        var payload: [UInt8]
        var isBinary: Bool
    }

    private let id: SessionID
    private let room: RoomCode
    private let hold: Duration
    private var attempt: ConnectAttempt
    private var pending: [Message] = []
    private var bytes = 0
    private var reading = ReadGate()

    private static let countMax = 64
    private static let bytesMax = 256 << 10

    init(id: SessionID, room: RoomCode, hold: Duration, now: Instant) {
        self.id = id
        self.room = room
        self.hold = hold
        attempt = ConnectAttempt(since: now)
    }

    var deadline: Instant {
        attempt.asked == nil ? attempt.since.advanced(by: hold) : .never
    }

    mutating func received(
        _ payload: RawSpan, isBinary: Bool, effects: inout [SessionEffect]
    ) {
        let message = Message(payload: payload.withUnsafeBytes { Array($0) }, isBinary: isBinary)
        pending.append(message)
        bytes += message.payload.count
        if let node = attempt.asked { send(message, to: node, effects: &effects) }
        if pending.count >= Self.countMax || bytes >= Self.bytesMax {
            reading.pause(effects: &effects)
        }
    }

    mutating func received(
        _ payload: [UInt8], isBinary: Bool, from node: NodeID, effects: inout [SessionEffect]
    ) {
        // Ignore a late echo from a server that this session no longer uses.
        guard attempt.asked == node, let first = pending.first, first.payload == payload,
            first.isBinary == isBinary
        else { return }
        pending.removeFirst()
        bytes -= payload.count
        effects.append(.echo(payload, isBinary: isBinary))
        if pending.count <= Self.countMax / 2, bytes <= Self.bytesMax / 2 {
            reading.resume(effects: &effects)
        }
    }

    mutating func rerouted(_ router: Router, now: Instant, effects: inout [SessionEffect]) {
        let route = router.route(to: room)
        if let former = attempt.asked, route != .open(former) {
            attempt = ConnectAttempt(since: now)
        }
        guard let node = attempt.follow(route, now: now) else { return }
        for message in pending { send(message, to: node, effects: &effects) }
    }

    func tick(now: Instant, effects: inout [SessionEffect]) {
        guard deadline <= now else { return }
        effects += [.count(.heldTooLong), .close(.tryLater)]
    }

    private func send(_ message: Message, to node: NodeID, effects: inout [SessionEffect]) {
        effects.append(
            .toServer(node, .echo(id, room, isBinary: message.isBinary, message.payload)))
    }
}
