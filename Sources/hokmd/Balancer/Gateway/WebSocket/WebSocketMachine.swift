public import Core

/// The state of one WebSocket connection after its handshake. It decides how to respond to each
/// frame, when to ping, and how to close (RFC 6455 sections 5.5 and 7). It does no I/O.
public struct WebSocketMachine: Equatable {
    public enum Effect: Equatable {
        case nothing
        /// Forward the message to the session.
        case deliver
        /// Send a Pong with the payload of the Ping.
        case pong
        case ping
        /// Send a Close frame and continue to read until the client's Close frame arrives.
        case sendClose(WebSocketCloseCode?)
        /// Send a Close frame, close the sending side, and ignore what the client still sends.
        case sendLastClose(WebSocketCloseCode?)
        /// Close the sending side. The Close frame was sent before.
        case shutDown
        /// Close the transport at once.
        case drop
    }

    /// The reason why no more messages will arrive.
    public enum Ending: Equatable, Sendable {
        case closedByClient(WebSocketCloseCode?)
        case closedHere(WebSocketCloseCode)
        /// The client violated the protocol or a limit, and was sent this code.
        case failed(WebSocketCloseCode)
        /// The client sent nothing, not even a Pong, for `GatewayLimits.silenceMax`.
        case silent
        /// The transport ended without a Close frame.
        case lost
    }

    public struct Timing: Equatable, Sendable {
        public var pingInterval: Duration
        public var silenceMax: Duration
        public var closeTimeMax: Duration

        public init(pingInterval: Duration, silenceMax: Duration, closeTimeMax: Duration) {
            self.pingInterval = pingInterval
            self.silenceMax = silenceMax
            self.closeTimeMax = closeTimeMax
        }
    }

    private enum State: Equatable {
        case open(nextPing: Instant, lastActivity: Instant)
        /// The gateway has sent its Close frame and waits for the client's.
        case closing(Ending, until: Instant)
        /// Both sides have sent a Close frame, or the client's frames are ignored after an error.
        /// The gateway waits until the client closes its side: closing earlier could send a reset,
        /// and the client could lose the Close frame (RFC 6455 section 7.1.1).
        case draining(Ending, until: Instant)
        case closed(Ending)
    }

    private let timing: Timing
    private var state: State

    public init(timing: Timing, now: Instant) {
        self.timing = timing
        state = .open(nextPing: now.advanced(by: timing.pingInterval), lastActivity: now)
    }

    public var isOpen: Bool { ending == nil }

    /// Whether the gateway sends nothing more but the transport is still open.
    public var isDraining: Bool {
        if case .draining = state { true } else { false }
    }

    /// Whether the transport can be closed.
    public var isClosed: Bool {
        if case .closed = state { true } else { false }
    }

    public var ending: Ending? {
        switch state {
        case .open: nil
        case .closing(let ending, _), .draining(let ending, _), .closed(let ending): ending
        }
    }

    /// When `tick` must be called next.
    public var deadline: Instant {
        switch state {
        case .open(let nextPing, let lastActivity):
            min(nextPing, lastActivity.advanced(by: timing.silenceMax))
        case .closing(_, let until), .draining(_, let until): until
        case .closed: .never
        }
    }

    /// When the latest bytes arrived; `nil` once the connection is closing.
    var lastActivity: Instant? {
        if case .open(_, let lastActivity) = state { lastActivity } else { nil }
    }

    /// Records that bytes arrived, whatever they contain.
    public mutating func recordActivity(now: Instant) {
        guard case .open(let nextPing, _) = state else { return }
        state = .open(nextPing: nextPing, lastActivity: now)
    }

    public mutating func received(_ frame: WebSocketFrame, now: Instant) -> Effect {
        let until = now.advanced(by: timing.closeTimeMax)
        switch (state, frame) {
        case (.open, .message): return .deliver
        case (.open, .ping): return .pong
        case (.open, .pong): return .nothing
        case (.open, .close(let code)):
            state = .draining(.closedByClient(code), until: until)
            return .sendLastClose(code)
        case (.open, .fail(let code)):
            state = .draining(.failed(code), until: until)
            return .sendLastClose(code)
        case (.closing(let ending, _), .close), (.closing(let ending, _), .fail):
            state = .draining(ending, until: until)
            return .shutDown
        case (.closing, _), (.draining, _), (.closed, _):
            return .nothing
        }
    }

    /// Closes the connection from this side. Has no effect if it is already closing.
    public mutating func close(_ code: WebSocketCloseCode, now: Instant) -> Effect {
        guard case .open = state else { return .nothing }
        state = .closing(.closedHere(code), until: now.advanced(by: timing.closeTimeMax))
        return .sendClose(code)
    }

    public mutating func tick(now: Instant) -> Effect {
        switch state {
        case .open(let nextPing, let lastActivity):
            guard now < lastActivity.advanced(by: timing.silenceMax) else {
                state = .closed(.silent)
                return .drop
            }
            return now >= nextPing ? ping(now: now) : .nothing
        case .closing(let ending, let until), .draining(let ending, let until):
            guard now >= until else { return .nothing }
            state = .closed(ending)
            return .drop
        case .closed:
            return .nothing
        }
    }

    /// Returns a Ping that is almost due, for a caller that writes anyway. It saves a packet.
    public mutating func pingEarly(now: Instant) -> Effect {
        let interval = timing.pingInterval.nanoseconds
        guard case .open(let nextPing, _) = state else { return .nothing }
        return nextPing.nanoseconds <= now.nanoseconds + interval / 3 ? ping(now: now) : .nothing
    }

    /// Returns a Ping, which takes the place of the next regular one.
    mutating func ping(now: Instant) -> Effect {
        guard let lastActivity else { return .nothing }
        state = .open(nextPing: now.advanced(by: timing.pingInterval), lastActivity: lastActivity)
        return .ping
    }

    public mutating func transportEnded() {
        state = .closed(ending ?? .lost)
    }
}
