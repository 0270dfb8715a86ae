internal import Core
internal import Glibc
internal import Gossip
internal import NIOCore
internal import Sockets

/// One link and its socket. It passes received frames to its `LinkMachine` and writes all frames of
/// a turn of the event loop at once.
final class LinkConnection {
    let id: LinkID
    /// The ID of the cluster key that the TLS handshake used.
    private(set) var keyID: UInt32?
    private(set) var link: Link?
    /// The peer's address as shown in the log.
    private(set) var peerAddress = "none"
    /// Ends the dialling or the TLS handshake.
    var cancelOpening: (() -> Void)?

    private let hub: LinkHub
    /// Whether the opening may take `LinkTiming.patience` times as long.
    private let isPatient: Bool
    private var machine: LinkMachine
    private var reader: FrameReader
    /// Set when the TLS handshake is done.
    private var socket: StreamSocket?
    private var outbound = ByteBuffer()
    /// The size of the owner's frames in `outbound`.
    private var waitingBytes = 0
    private var waitingFrames = 0
    private var mustReportEnd = true

    /// The size of the outbound buffer that a link keeps from one tick to the next, in bytes.
    private static let retainedBytesMax = 64 << 10

    /// One read has up to 500 frames, and a gateway writes to a socket for each of them. More would
    /// leave the other links silent.
    private static let gatewayReadBytesMax = 16 << 10

    /// More than an Ethernet frame holds.
    private static let pingPadding = [UInt8](repeating: 0, count: 1_500)
    private static let quietPing = [1] + pingPadding

    init(id: LinkID, role: LinkMachine.Role, isPatient: Bool, hub: LinkHub) {
        self.id = id
        self.isPatient = isPatient
        self.hub = hub
        let timing = isPatient ? hub.timing.lenient : hub.timing
        machine = LinkMachine(role: role, hello: hub.hello, timing: timing, limits: hub.limits)
        reader = FrameReader(payloadBytesMax: hub.limits.frameBytesMax)
    }

    var role: LinkMachine.Role { machine.role }
    var isUp: Bool { machine.isUp }
    var isQuiet: Bool { machine.isQuiet }
    var deadline: Instant { machine.deadline }
}

// MARK: - The socket's events

extension LinkConnection: StreamReader {
    /// Starts the TLS handshake.
    func open(_ channel: OpeningChannel) {
        peerAddress = channel.remoteAddress?.description ?? peerAddress
        cancelOpening = { channel.close(promise: nil) }
        TLSOpening.start(
            try hub.tls.handler(for: role, isPatient: isPatient), on: channel, for: self
        ) {
            self.secured($0, keyID: $1.keyID)
        }
    }

    func secured(_ socket: StreamSocket, keyID: UInt32?) {
        self.socket = socket
        self.keyID = keyID
        cancelOpening = nil
        socket.reader = self
        if machine.hello.purpose == .gateway { socket.readBytesMax = Self.gatewayReadBytesMax }
        if let keyID, !hub.tls.keys.contains(keyID) { return end(.keyRemoved) }
        perform(machine.secured(now: hub.now))
    }

    func received(_ bytes: UnsafeRawBufferPointer) {
        guard !machine.hasEnded else { return }
        hub.counters[.linkBytesReceived] += bytes.count
        let now = hub.now
        machine.receivedBytes(now: now)
        do throws(FrameReader.TooLong) {
            try reader.read(bytes) { type, payload in
                let effect = machine.received(type, payload: payload, now: now)
                // A peer that is no longer quiet has an earlier deadline.
                if type == .ping { hub.wake(at: machine.deadline) }
                guard case .deliver = effect, let node = link?.node else { return perform(effect) }
                hub.received(type, payload, on: id, from: node)
            }
        } catch {
            end(.frameTooLong(error.bytes))
        }
    }

    func unsentBytesFell() { reportWritten(bytesMin: 0) }

    func closed(_ error: (any Error)?) {
        switch error {
        case nil: end(.lost)
        case let error as TLSError: end(.tls(error))
        case let error as IOError where error.errnoCode == ETIMEDOUT: end(.silent)
        case let error?: end(.failed("\(error)"))
        }
    }
}

// MARK: - Effects

extension LinkConnection {
    /// Handles a deadline that may have passed.
    func tick(slack: Duration, now: Instant) {
        machine.slack = slack
        guard machine.deadline <= now else { return }
        perform(machine.tick(now: now))
    }

    /// Sends a large ping that is due, or a small one that is at least half due, because the event
    /// loop is active for other links anyway.
    func pingEarly(now: Instant) {
        perform(machine.pingLarge(now: now))
        perform(machine.pingEarly(now: now))
    }

    /// On a quiet link, the kernel notices a broken path as soon as a frame is sent.
    func setQuiet(_ isQuiet: Bool) {
        guard isUp, isQuiet != machine.isQuiet else { return }
        socket?.limitUnacknowledgedTime(
            to: isQuiet ? hub.timeScale.amount(hub.timing.silenceMax) : nil)
        perform(machine.setQuiet(isQuiet, now: hub.now))
    }

    func probe() { perform(machine.probe(now: hub.now)) }

    /// Ends the link for a reason that the machine does not know.
    func end(_ ending: LinkEnding) {
        perform(machine.refuse(ending))
    }

    private func perform(_ effect: LinkMachine.Effect) {
        switch effect {
        case .nothing, .deliver: return
        case .sendHello: sendHello()
        case .ping: append(.ping, RawSpan())
        case .largePing:
            let padding = isQuiet ? Self.quietPing : Self.pingPadding
            append(.ping, padding.span.bytes)
        case .helloReceived(let peer):
            if let refusal = hub.admit(peer, on: id) {
                perform(machine.refuse(refusal))
            } else {
                perform(machine.accept(now: hub.now))
            }
        case .up(let peer, let sendsHello):
            if sendsHello { sendHello() }
            let link = Link(
                id: id, direction: machine.role == .accepted ? .accepted : .dialled, peer: peer,
                version: machine.version ?? 0)
            self.link = link
            hub.linkEstablished(link)
        case .end(let ending, let sendsHello):
            if sendsHello { sendHello() }
            finish(ending)
        }
        hub.wake(at: machine.deadline)
    }

    private func sendHello() {
        var writer = WireWriter()
        machine.hello.encode(into: &writer)
        let payload = writer.bytes
        append(.hello, payload.span.bytes)
    }

    /// Closes the connection after the machine has ended, and tells the hub.
    private func finish(_ ending: LinkEnding) {
        let link = link
        self.link = nil
        cancelOpening.take()?()
        if let socket = socket.take() {
            if !ending.isOrderly { outbound = ByteBuffer() }
            if let closeReason = ending.closeReason {
                LinkFrame.append(.close, ByteBuffer(bytes: [closeReason.rawValue]), to: &outbound)
            }
            close(socket, linger: ending.isOrderly)
        }
        outbound = ByteBuffer()
        if mustReportEnd {
            mustReportEnd = false
            hub.connectionEnded(self, link, ending)
        }
    }

    private func close(_ socket: StreamSocket, linger: Bool) {
        socket.write(outbound)
        guard linger, socket.unsentBytes > 0 else { return socket.close() }
        socket.endOutput(closes: true)
        hub.eventLoop.assumeIsolated().scheduleTask(in: hub.timeScale.amount(hub.timing.lingerMax))
        {
            socket.close()
        }
    }
}

// MARK: - Sending

extension LinkConnection: Flushable {
    /// - Returns: whether the link accepts the frame. An accepted frame arrives, or the owner is
    ///   told that the link ended.
    func send(_ type: FrameType, _ payload: RawSpan) -> Bool {
        precondition(type.isFree, "frame types below 16 are reserved")
        precondition(payload.byteCount <= hub.limits.frameBytesMax, "the frame is too long")
        guard machine.isUp else { return false }
        let bytes = LinkFrame.headerBytes + payload.byteCount
        if case .end(let ending, _) = machine.queued(bytes: bytes, now: hub.now) {
            // The owner is told later, because it is the caller of this method.
            hub.eventLoop.assumeIsolated().execute { self.finish(ending) }
            return false
        }
        waitingBytes += bytes
        waitingFrames += 1
        append(type, payload)
        return true
    }

    private func append(_ type: FrameType, _ payload: RawSpan) {
        if outbound.readableBytes == 0 { hub.eventLoop.flushLater(self) }
        LinkFrame.append(type, payload, to: &outbound)
    }

    func flush() {
        guard let socket, !machine.hasEnded else { return }
        socket.write(outbound)
        hub.counters[.linkWrites] += 1
        hub.counters[.framesSent] += waitingFrames
        hub.counters[.linkBytesSent] += outbound.readableBytes
        outbound.empty(keepingAtMost: Self.retainedBytesMax)
        waitingBytes = 0
        waitingFrames = 0
        reportWritten(bytesMin: 1)
    }

    /// Tells the machine how much of its queue the kernel has accepted, if that is at least
    /// `bytesMin`. Of a partly written queue, the number of frames is an estimate.
    private func reportWritten(bytesMin: Int) {
        let flushed = machine.queuedBytes - waitingBytes
        guard let socket, flushed > 0 else { return }
        let bytes = max(0, flushed - socket.unsentBytes)
        guard bytes >= bytesMin else { return }
        let frames = (machine.queuedFrames - waitingFrames) * bytes / flushed
        machine.written(bytes: bytes, frames: frames, now: hub.now)
    }
}
