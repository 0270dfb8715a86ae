/// A result of `FrameParser`. The payload, if any, stays in the parser until the next call of
/// `next`.
public enum WebSocketFrame: Equatable, Sendable {
    /// A complete message, assembled from its fragments.
    case message(MessageKind)
    case ping
    case pong
    /// A Close frame. The code is `nil` if the payload was empty.
    case close(WebSocketCloseCode?)
    /// The client violated the protocol or a limit. Everything that it sends afterwards is ignored.
    case fail(WebSocketCloseCode)
}

/// The type of a WebSocket message.
public enum MessageKind: Equatable, Sendable {
    case text
    case binary
}

/// The type of a frame (RFC 6455 section 5.2). All other values are reserved.
public enum Opcode: UInt8, Sendable {
    case continuation = 0x0
    case text = 0x1
    case binary = 0x2
    case close = 0x8
    case ping = 0x9
    case pong = 0xA

    var isControl: Bool { rawValue & 0x8 != 0 }
}
