import NIOCore

/// Tells the HTTP handler how many bytes the decoder receives, so that the handler can limit the
/// size of a request's head. The decoder itself only limits the parts of a head, not their sum.
final class RequestHeadMeter<Source: SessionSource>: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let handler: HTTPHandler<Source>

    init(_ handler: HTTPHandler<Source>) {
        self.handler = handler
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = unwrapInboundIn(data).readableBytes
        handler.metered(bytes, decoded: false)
        context.fireChannelRead(data)
        handler.metered(bytes, decoded: true)
    }
}
