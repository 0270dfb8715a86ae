internal import NIOCore

/// Passes received bytes to the HTTP decoder in slices, as long as the HTTP handler accepts them.
///
/// So the handler can limit the size of a request's head, of which the decoder only limits the
/// parts. And the decoder neither parses nor stores what follows the last request.
final class RequestMeter<Source: SessionSource>: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let handler: HTTPHandler<Source>

    /// A browser's request without cookies fits into one slice.
    private static var sliceBytes: Int { 1024 }

    init(_ handler: HTTPHandler<Source>) {
        self.handler = handler
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes = unwrapInboundIn(data)
        handler.readBegan()
        while bytes.readableBytes > 0,
            let slice = bytes.readSlice(length: min(bytes.readableBytes, Self.sliceBytes)),
            handler.willDecode(slice.readableBytes)
        {
            context.fireChannelRead(wrapInboundOut(slice))
            handler.didDecode()
        }
    }
}
