public import Core

/// Sends every message back as one frame, even if it arrived in fragments. Used by conformance
/// suites, and by load generators that measure the transport without the game.
public final class EchoSession: WebSocketSession {
    private var connection: WebSocketConnection?

    public init() {}

    public static func acceptance(_ limits: GatewayLimits) -> FrameParser.Acceptance {
        FrameParser.Acceptance(messageBytesMax: limits.echoMessageBytesMax, binary: true)
    }

    public static var whenReaderIsSlow: SlowReaderPolicy { .pauseReading }

    public func opened(_ connection: WebSocketConnection, now: Instant) {
        self.connection = connection
    }

    public func received(text: RawSpan, now: Instant) {
        connection?.send(text: text)
    }

    public func received(binary: RawSpan, now: Instant) {
        connection?.send(binary: binary)
    }

    public func tick(now: Instant) {}

    public func closed(_ ending: WebSocketMachine.Ending, now: Instant) {
        connection = nil
    }
}
