internal import NIOCore
internal import Sockets

/// Waits behind the TLS handler of a new link, and passes the socket to the link's connection when
/// the handshake is done.
final class LinkOpening: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let connection: LinkConnection
    private let channel: OpeningChannel

    init(_ connection: LinkConnection, on channel: OpeningChannel) {
        self.connection = connection
        self.channel = channel
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard let done = event as? TLSHandshakeDone else { return }
        channel.handOver { connection.secured($0, keyID: done.keyID) }
    }

    func channelInactive(context: ChannelHandlerContext) { connection.closed(nil) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { connection.closed(error) }
}
