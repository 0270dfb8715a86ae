internal import Core
import Gossip
import NIOCore

/// The NIO handler of one link, above TLS. It passes received frames to its `LinkMachine` and
/// writes all frames of an event-loop tick at once.
final class LinkConnection: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    let id: LinkID
    /// The ID of the cluster key that the TLS handshake used.
    private(set) var keyID: UInt32?
    private(set) var link: Link?

    private let hub: LinkHub
    private var machine: LinkMachine
    private var reader: FrameReader
    private var context: ChannelHandlerContext?
    private var outbound = ByteBuffer()
    /// The size of the owner's frames in `outbound`.
    private var waitingBytes = 0
    private var waitingFrames = 0
    private var isOnFlushList = false
    private var mustReportEnd = true

    /// The size of the outbound buffer that a link keeps from one tick to the next, in bytes.
    private static let retainedBytesMax = 64 << 10
    private static let portionBytesMax = 1 << 20

    init(id: LinkID, role: LinkMachine.Role, hub: LinkHub) {
        self.id = id
        self.hub = hub
        machine = LinkMachine(
            role: role, hello: hub.hello, timing: hub.timing, limits: hub.limits)
        reader = FrameReader(payloadBytesMax: hub.limits.frameBytesMax)
    }

    var role: LinkMachine.Role { machine.role }
    var isUp: Bool { machine.isUp }
    var deadline: Instant { machine.deadline }

    /// The peer's address as shown in the log.
    var peerAddress: String { context?.remoteAddress?.description ?? "none" }
}

// MARK: - The channel's events

extension LinkConnection {
    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        // The owner closed the link before its channel existed.
        if machine.hasEnded { context.close(mode: .all, promise: nil) }
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        end(.lost)
        self.context = nil
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard let done = event as? TLSHandshakeDone else {
            return context.fireUserInboundEventTriggered(event)
        }
        keyID = done.keyID
        if let id = done.keyID, !hub.tls.keys.contains(id) { return end(.keyRemoved) }
        perform(machine.secured(now: hub.now))
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !machine.hasEnded else { return }
        let bytes = unwrapInboundIn(data)
        hub.counters.bytesReceived += UInt64(bytes.readableBytes)
        let now = hub.now
        machine.receivedBytes(now: now)
        reader.feed(bytes)
        do throws(FrameReader.TooLong) {
            while let (type, payload) = try reader.next() {
                let effect = machine.received(
                    type, payload: payload.readableBytesSpan, now: now)
                if effect == .deliver, let link {
                    hub.counters.framesReceived += 1
                    hub.received(type, payload, on: id, from: link.node)
                } else {
                    perform(effect)
                }
                guard !machine.hasEnded else { break }
            }
        } catch {
            end(.frameTooLong(error.bytes))
        }
        reader.releaseInput()
    }

    func channelInactive(context: ChannelHandlerContext) { end(.lost) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let error = error as? TLSError { end(.tls(error)) } else { end(.failed("\(error)")) }
    }
}

// MARK: - Effects

extension LinkConnection {
    /// Handles a deadline that may have passed.
    func tick(now: Instant) {
        guard machine.deadline <= now else { return }
        perform(machine.tick(now: now))
    }

    /// Sends a ping that is at least half due, because the event loop is active for other links
    /// anyway.
    func pingEarly(now: Instant) {
        perform(machine.pingEarly(now: now))
    }

    /// Ends the link for a reason that the machine does not know.
    func end(_ ending: LinkEnding) {
        perform(machine.refuse(ending))
    }

    private func perform(_ effect: LinkMachine.Effect) {
        switch effect {
        case .nothing, .deliver: return
        case .sendHello: sendHello()
        case .ping: sendControlFrame(.ping, ByteBuffer())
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
        sendControlFrame(.hello, ByteBuffer(bytes: writer.bytes))
    }

    /// Sends one of the link's own frames.
    private func sendControlFrame(_ type: FrameType, _ payload: ByteBuffer) {
        LinkFrame.append(type, payload, to: &outbound)
        flushLater()
    }

    /// Closes the connection after the machine has ended, and tells the hub.
    func finish(_ ending: LinkEnding) {
        let link = link
        self.link = nil
        if let context {
            if !ending.isOrderly { outbound = ByteBuffer() }
            if let closeReason = ending.closeReason {
                LinkFrame.append(.close, ByteBuffer(bytes: [closeReason.rawValue]), to: &outbound)
            }
            close(context, linger: ending.isOrderly)
        }
        outbound = ByteBuffer()
        if mustReportEnd {
            mustReportEnd = false
            hub.connectionEnded(self, link, ending)
        }
    }

    private func close(_ context: ChannelHandlerContext, linger: Bool) {
        guard linger, outbound.readableBytes > 0 else {
            if outbound.readableBytes > 0 {
                context.writeAndFlush(wrapOutboundOut(outbound), promise: nil)
            }
            return context.close(mode: .all, promise: nil)
        }
        let channel = context.channel
        let promise = context.eventLoop.makePromise(of: Void.self)
        promise.futureResult.whenComplete { _ in channel.close(mode: .all, promise: nil) }
        context.writeAndFlush(wrapOutboundOut(outbound), promise: promise)
        context.eventLoop.scheduleTask(in: hub.timeScale.amount(hub.timing.lingerMax)) {
            channel.close(mode: .all, promise: nil)
        }
    }
}

// MARK: - Sending

extension LinkConnection {
    /// Reserves space for a frame.
    ///
    /// - Returns: whether the link accepts the frame. If it does, a call of `append` MUST follow.
    ///   An accepted frame arrives, or the owner is told that the link ended.
    func admit(_ type: FrameType, payloadBytes: Int) -> Bool {
        precondition(type.isFree, "frame types below 16 are reserved")
        precondition(payloadBytes <= hub.limits.frameBytesMax, "the frame exceeds the size limit")
        guard machine.isUp else { return false }
        let bytes = LinkFrame.headerBytes + payloadBytes
        let effect = machine.queued(bytes: bytes, now: hub.now)
        if case .end(let ending, _) = effect {
            // The owner is told later, because it is the caller of this method.
            hub.flushQueue.finishLater(self, ending)
            return false
        }
        waitingBytes += bytes
        waitingFrames += 1
        return true
    }

    func append(_ type: FrameType, _ payload: RawSpan) {
        LinkFrame.append(type, payload, to: &outbound)
        flushLater()
    }

    func append(_ type: FrameType, _ payload: ByteBuffer) {
        LinkFrame.append(type, payload, to: &outbound)
        flushLater()
    }

    private func flushLater() {
        guard !isOnFlushList else { return }
        isOnFlushList = true
        hub.flushQueue.flushLater(self)
    }

    /// Writes the collected frames at the end of the tick.
    func flush() {
        isOnFlushList = false
        guard let context, !machine.hasEnded, outbound.readableBytes > 0 else { return }
        var burst = outbound
        outbound = ByteBuffer()
        hub.counters.flushes += 1
        hub.counters.bytesSent += UInt64(burst.readableBytes)
        hub.counters.framesSent += UInt64(waitingFrames)
        // Write a large buffer in portions, so that the machine sees progress.
        while burst.readableBytes > Self.portionBytesMax,
            let portion = burst.readSlice(length: Self.portionBytesMax)
        {
            let bytes = min(portion.readableBytes, waitingBytes)
            context.writeAndFlush(
                wrapOutboundOut(portion), promise: written(context, bytes, frames: 0))
            guard !machine.hasEnded else { return }
        }
        context.writeAndFlush(
            wrapOutboundOut(burst), promise: written(context, waitingBytes, frames: waitingFrames))
        guard burst.capacity <= Self.retainedBytesMax, outbound.capacity == 0 else { return }
        burst.clear()
        outbound = burst
    }

    /// Returns a promise that tells the machine when the socket has accepted the frames.
    private func written(
        _ context: ChannelHandlerContext, _ bytes: Int, frames: Int
    ) -> EventLoopPromise<Void>? {
        guard bytes > 0 else { return nil }
        waitingBytes -= bytes
        waitingFrames -= frames
        let promise = context.eventLoop.makePromise(of: Void.self)
        promise.futureResult.assumeIsolated().whenComplete { _ in
            self.machine.written(bytes: bytes, frames: frames, now: self.hub.now)
        }
        return promise
    }
}
