internal import Core
import Gossip
import NIOCore

/// The only handler in a player's channel after the upgrade, apart from TLS. It parses frames,
/// forwards messages to the session, and flushes once per burst.
final class WebSocketHandler<Session: WebSocketSession>: ChannelDuplexHandler,
    RemovableChannelHandler
{
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let session: Session
    private let connection: WebSocketConnection
    private let counters: GatewayCounters
    private var parser: FrameParser
    private var hasReportedEnd = false

    init(_ session: Session, loop: ConnectionLoop, address: SocketAddress?, now: Instant) {
        self.session = session
        counters = loop.counters
        connection = WebSocketConnection(
            loop: loop, address: address, slowReaderPolicy: Session.whenReaderIsSlow, now: now)
        parser = FrameParser(Session.acceptance(loop.limits))
    }

    func handlerAdded(context: ChannelHandlerContext) {
        connection.attach(context, owner: self)
        session.opened(connection, now: connection.loop.now)
        connection.flush()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        connection.detach()
    }

    func channelInactive(context: ChannelHandlerContext) {
        connection.detach()
        context.fireChannelInactive()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let buffer = unwrapInboundIn(data)
        let now = connection.loop.now
        connection.beginBurst(now: now)
        var index = 0
        let bytes = buffer.readableBytesSpan
        while let frame = parser.next(bytes, from: &index) {
            guard connection.received(frame, payload: parser.payload, now: now) else { continue }
            counters.count(.messages)
            if frame == .message(.text) {
                session.received(text: parser.payload, now: now)
            } else {
                session.received(binary: parser.payload, now: now)
            }
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        connection.flush()
        context.fireChannelReadComplete()
    }

    /// Flushes after the bytes that followed the upgrade request. No `channelReadComplete` comes
    /// after those.
    func leftoversRead() {
        connection.flush()
    }

    func read(context: ChannelHandlerContext) {
        if connection.requestRead() { context.read() }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        connection.writabilityChanged(context.channel.isWritable)
        context.fireChannelWritabilityChanged()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        // After a socket error, `channelInactive` reports the end to the session.
        context.close(mode: .all, promise: nil)
    }
}

extension WebSocketHandler: WebSocketConnectionOwner {
    func wakeSession(now: Instant) {
        session.tick(now: now)
    }

    func reportEnd(_ ending: WebSocketMachine.Ending, now: Instant) {
        guard !hasReportedEnd else { return }
        hasReportedEnd = true
        session.closed(ending, now: now)
    }
}
