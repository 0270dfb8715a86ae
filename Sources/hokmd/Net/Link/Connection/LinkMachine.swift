public import Core

/// The state of one link between two nodes, from the end of its TLS handshake until it closes.
///
/// It handles the hello messages, pings, silence and the limits of the send queue. It does no I/O:
/// the caller passes in events and carries out the returned effects.
public struct LinkMachine: Equatable, Sendable {
    public enum Role: Equatable, Sendable {
        /// This node dialled the link to the given node.
        case dialled(NodeID)
        case accepted
    }

    public enum Effect: Equatable, Sendable {
        case nothing
        /// Send `hello`.
        case sendHello
        /// The peer's hello is valid. The caller must answer with `accept` or `refuse`.
        case helloReceived(Hello)
        /// The link is established. The accepting side must send its `hello` now.
        case up(Hello, sendHello: Bool)
        /// Pass the frame to the owner.
        case deliver
        case ping
        /// Send a ping that fills a packet. Its first byte is 1 if `isQuiet`.
        case largePing
        /// Send the hello if requested, then `LinkEnding.closeReason`, then close.
        case end(LinkEnding, sendHello: Bool = false)
    }

    private enum State: Equatable, Sendable {
        /// The TLS handshake has not finished.
        case securing
        case awaitingHello(until: Instant)
        case awaitingAdmission(Hello)
        case up(Up)
        case ended
    }

    private struct Up: Equatable, Sendable {
        var version: UInt16
        var lastReceived: Instant
        var lastSent: Instant
        var lastLargePing: Instant
        var isPeerQuiet = false
    }

    public let role: Role
    /// The hello of this node.
    private(set) public var hello: Hello
    private let timing: LinkTiming
    private let limits: LinkLimits
    private var state = State.securing
    /// Whether this side pings only every `LinkTiming.quietInterval`.
    private(set) public var isQuiet = false
    /// How much longer than usual the peer may be silent (`LocalDelay`).
    var slack = Duration.zero
    private(set) public var queuedBytes = 0
    private(set) public var queuedFrames = 0
    /// When the socket last accepted data while the queue was above its limit, or when the queue
    /// went above it.
    private var lastProgress = Instant.never

    public init(role: Role, hello: Hello, timing: LinkTiming, limits: LinkLimits) {
        self.role = role
        self.hello = hello
        self.timing = timing
        self.limits = limits
    }

    public var isUp: Bool {
        if case .up = state { true } else { false }
    }

    public var hasEnded: Bool {
        if case .ended = state { true } else { false }
    }

    /// The protocol version that both sides use, while the link is established.
    public var version: UInt16? {
        if case .up(let up) = state { up.version } else { nil }
    }

    /// When `tick` must be called next.
    public var deadline: Instant {
        switch state {
        case .securing, .awaitingAdmission, .ended: .never
        case .awaitingHello(let until): until
        case .up(let up):
            min(nextPing(up), up.lastReceived.advanced(by: silenceMax(up)))
        }
    }

    private func nextPing(_ up: Up) -> Instant {
        isQuiet
            ? up.lastLargePing.advanced(by: timing.quietInterval)
            : up.lastSent.advanced(by: timing.pingInterval)
    }

    private func silenceMax(_ up: Up) -> Duration {
        up.isPeerQuiet ? timing.quietInterval + timing.quietInterval : timing.silenceMax + slack
    }
}

// MARK: - Exchange of hellos

extension LinkMachine {
    /// Handles the end of the TLS handshake.
    public mutating func secured(now: Instant) -> Effect {
        guard state == .securing else { return .nothing }
        state = .awaitingHello(until: now.advanced(by: timing.helloMax))
        // The dialling side sends its hello first. The answer shows that the link was accepted.
        return role == .accepted ? .nothing : .sendHello
    }

    /// Accepts the peer. Called after `helloReceived`.
    public mutating func accept(now: Instant) -> Effect {
        guard case .awaitingAdmission(let peer) = state,
            let version = hello.protocols.common(with: peer.protocols)
        else { return .nothing }
        state = .up(Up(version: version, lastReceived: now, lastSent: now, lastLargePing: now))
        return .up(peer, sendHello: role == .accepted)
    }

    /// Refuses the peer after `helloReceived`, or ends the link at any time for the caller's reason.
    public mutating func refuse(_ ending: LinkEnding) -> Effect {
        guard state != .ended else { return .nothing }
        defer { state = .ended }
        guard case .awaitingAdmission = state, case .versions(let offered, _, _) = ending else {
            return .end(ending)
        }
        // The peer reports the conflict only if it finds it in this node's hello.
        hello.protocols = offered
        return .end(ending, sendHello: role == .accepted)
    }

    private mutating func receiveHello(_ payload: RawSpan) -> Effect {
        let peer: Hello
        do throws(WireError) {
            var reader = WireReader(payload)
            peer = try Hello(from: &reader)
        } catch {
            return refuse(.malformed("hello: \(error)"))
        }
        if let refusal = refusal(to: peer) {
            state = .ended
            // Send this node's hello first, so that the peer can log the protocol versions of both
            // sides.
            return .end(refusal, sendHello: role == .accepted)
        }
        state = .awaitingAdmission(peer)
        return .helloReceived(peer)
    }

    private func refusal(to peer: Hello) -> LinkEnding? {
        guard hello.protocols.common(with: peer.protocols) != nil else {
            return .versions(ours: hello.protocols, theirs: peer.protocols, peer: peer.name)
        }
        guard peer.cluster == hello.cluster else { return .cluster(peer.cluster) }
        guard peer.node != hello.node else { return .sameName }
        if case .dialled(let node) = role, node != peer.node { return .wrongNode(peer.name) }
        return nil
    }
}

// MARK: - Frames

extension LinkMachine {
    /// Records received bytes. They may be only a part of a frame, because a long frame takes time.
    public mutating func receivedBytes(now: Instant) {
        guard case .up(var up) = state else { return }
        up.lastReceived = now
        state = .up(up)
    }

    /// Handles a complete frame.
    public mutating func received(
        _ type: FrameType, payload: RawSpan, now: Instant
    ) -> Effect {
        switch state {
        case .securing, .awaitingAdmission, .ended: return .nothing
        case .awaitingHello:
            switch type {
            case .hello: return receiveHello(payload)
            case .close: return receiveClose(payload)
            default: return refuse(.malformed("frame \(type.rawValue) before the hello"))
            }
        case .up:
            receivedBytes(now: now)
            if type.isFree { return .deliver }
            switch type {
            case .ping: return receivePing(payload)
            case .pong: return .nothing
            case .close: return receiveClose(payload)
            default: return refuse(.malformed("frame \(type.rawValue)"))
            }
        }
    }

    private mutating func receivePing(_ payload: RawSpan) -> Effect {
        guard case .up(var up) = state else { return .nothing }
        up.isPeerQuiet = !payload.isEmpty && payload.unsafeLoad(as: UInt8.self) == 1
        state = .up(up)
        return .nothing
    }

    private mutating func receiveClose(_ payload: RawSpan) -> Effect {
        let code = payload.isEmpty ? 0 : payload.unsafeLoad(as: UInt8.self)
        return refuse(.closedByPeer(CloseReason(rawValue: code)))
    }

    /// Adds a frame of this size to the send queue.
    ///
    /// - Returns: `nothing`, or the end of the link if the queue is full. A frame is never dropped
    ///   while the link continues.
    public mutating func queued(bytes: Int, now: Instant) -> Effect {
        guard isUp else { return .nothing }
        queuedBytes += bytes
        queuedFrames += 1
        let isAboveLimit = queuedBytes > limits.queueBytesMax
        lastProgress = isAboveLimit ? min(lastProgress, now) : .never
        guard queuedBytes <= limits.queueBytesCeiling, queuedFrames <= limits.queueFramesMax,
            !isAboveLimit || now < lastProgress.advanced(by: timing.silenceMax)
        else { return refuse(.overflow) }
        return recordSend(.nothing, now: now)
    }

    /// Removes frames from the send queue after the socket has accepted them.
    public mutating func written(bytes: Int, frames: Int, now: Instant) {
        queuedBytes -= bytes
        queuedFrames -= frames
        if lastProgress != .never { lastProgress = now }
    }

    private mutating func recordSend(_ effect: Effect, now: Instant) -> Effect {
        if case .up(var up) = state {
            up.lastSent = now
            state = .up(up)
        }
        return effect
    }
}

// MARK: - Time

extension LinkMachine {
    public mutating func tick(now: Instant) -> Effect {
        switch state {
        case .securing, .awaitingAdmission, .ended: return .nothing
        case .awaitingHello(let until): return until <= now ? refuse(.noHello) : .nothing
        case .up(var up):
            // If the event loop was not running, received data may still wait unread. Give the peer
            // more time.
            if deadline.advanced(by: timing.lateness) < now {
                let grace = silenceMax(up) - timing.pingInterval
                up.lastReceived = max(
                    up.lastReceived, Instant(nanoseconds: now.nanoseconds - grace.nanoseconds))
                state = .up(up)
            }
            guard now < up.lastReceived.advanced(by: silenceMax(up)) else {
                return refuse(.silent)
            }
            guard nextPing(up) <= now else { return .nothing }
            return isQuiet ? probe(now: now) : recordSend(.ping, now: now)
        }
    }

    /// Sends a large ping if one is due. It needs no deadline of its own, since a hub checks its
    /// links several times a second.
    public mutating func pingLarge(now: Instant) -> Effect {
        guard !isQuiet, case .up(let up) = state,
            up.lastLargePing.advanced(by: timing.largePingInterval) <= now
        else { return .nothing }
        return probe(now: now)
    }

    /// Changes how often this side pings, and tells the peer.
    public mutating func setQuiet(_ isQuiet: Bool, now: Instant) -> Effect {
        self.isQuiet = isQuiet
        return probe(now: now)
    }

    /// Sends a large ping now.
    public mutating func probe(now: Instant) -> Effect {
        guard case .up(var up) = state else { return .nothing }
        up.lastLargePing = now
        state = .up(up)
        return recordSend(.largePing, now: now)
    }

    /// Sends a ping that is at least half due.
    ///
    /// The caller is active anyway, perhaps for other links. This synchronises the pings of idle
    /// links, so that one wake-up serves all of them.
    public mutating func pingEarly(now: Instant) -> Effect {
        guard !isQuiet, case .up(let up) = state,
            up.lastSent.advanced(by: timing.pingInterval / 2) <= now
        else {
            return .nothing
        }
        return recordSend(.ping, now: now)
    }
}
