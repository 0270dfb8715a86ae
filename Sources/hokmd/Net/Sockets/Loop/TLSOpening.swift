package import NIOCore

/// Waits behind the TLS handler of a new connection, and ends its channel when the handshake is done.
package final class TLSOpening: ChannelInboundHandler {
    package typealias InboundIn = ByteBuffer
    /// Must set the socket's reader.
    package typealias Completion = (StreamSocket, TLSHandshakeDone) -> Void

    private let channel: OpeningChannel
    private let reader: any StreamReader
    private let secured: Completion

    private init(
        _ channel: OpeningChannel, _ reader: any StreamReader, _ secured: @escaping Completion
    ) {
        self.channel = channel
        self.reader = reader
        self.secured = secured
    }

    /// Starts a handshake. If it fails, the reader's `closed` is called, possibly more than once.
    package static func start(
        _ tls: @autoclosure () throws -> TLSHandler, on channel: OpeningChannel,
        for reader: any StreamReader, secured: @escaping Completion
    ) {
        do {
            // The handshake begins when its handler is added, and may fail at once.
            let pipeline = channel.pipeline.syncOperations
            try pipeline.addHandler(TLSOpening(channel, reader, secured))
            try pipeline.addHandler(tls(), position: .first)
        } catch { reader.closed(error) }
    }

    package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard let done = event as? TLSHandshakeDone else { return }
        channel.detach { secured($0, done) }
    }

    package func channelInactive(context: ChannelHandlerContext) { reader.closed(nil) }

    package func errorCaught(context: ChannelHandlerContext, error: any Error) {
        reader.closed(error)
    }
}
