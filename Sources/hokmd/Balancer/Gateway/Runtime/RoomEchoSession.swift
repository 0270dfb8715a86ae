public import Core
internal import Game
internal import Link
internal import PlayerProtocol
internal import RoomMessages

/// A WebSocket that returns every message after it has travelled to the server that owns a room's
/// code. Used for measurements.
public final class RoomEchoSession: WebSocketSession {
    let id: SessionID
    private let room: RoomCode
    private let sessions: PlayerSessions
    private var connection: WebSocketConnection?

    init(id: SessionID, room: RoomCode, sessions: PlayerSessions) {
        self.id = id
        self.room = room
        self.sessions = sessions
    }

    /// Accepts messages up to the size that fits into one frame of a link.
    public static func acceptance(_ limits: GatewayLimits) -> FrameParser.Acceptance {
        FrameParser.Acceptance(
            messageBytesMax: min(limits.echoMessageBytesMax, SessionLimits.messageBytesMax),
            binary: true)
    }

    public static var whenReaderIsSlow: SlowReaderPolicy { .pauseReading }

    public func opened(_ connection: WebSocketConnection, now: Instant) {
        self.connection = connection
        sessions.openEcho(self, room: room, now: now)
    }

    public func received(text: RawSpan, now: Instant) {
        sessions.received(echo: text, isBinary: false, from: id)
    }

    public func received(binary: RawSpan, now: Instant) {
        sessions.received(echo: binary, isBinary: true, from: id)
    }

    public func tick(now: Instant) {
        sessions.tick(id, now: now)
    }

    public func closed(_ ending: WebSocketMachine.Ending, now: Instant) {
        connection = nil
        sessions.closed(id)
    }
}

extension RoomEchoSession: SessionSocket {
    func wake(at time: Instant) {
        connection?.wake(at: time)
    }

    func perform(_ effect: SessionEffect) {
        switch effect {
        case .echo(let payload, isBinary: true): connection?.send(binary: payload.span.bytes)
        case .echo(let payload, isBinary: false): connection?.send(text: payload.span.bytes)
        case .pauseReading: connection?.pauseReading()
        case .resumeReading: connection?.resumeReading()
        case .close(let code):
            connection?.close(WebSocketCloseCode(rawValue: code.rawValue), reason: code.reason)
        case .count(let counter): connection?.loop.counters.count(counter)
        case .toServer, .withdraw: break
        case .send, .countAnswer, .measure, .watchPresence, .ping:
            preconditionFailure("this effect does not apply to an echo socket")
        }
    }
}
