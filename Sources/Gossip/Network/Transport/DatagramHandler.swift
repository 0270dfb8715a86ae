internal import Core
internal import NIOCore

/// Passes datagrams to the driver, and lets it answer once for each burst.
final class DatagramHandler: ChannelInboundHandler {
    typealias InboundIn = AddressedEnvelope<ByteBuffer>

    private let driver: GossipDriver

    init(_ driver: GossipDriver) {
        self.driver = driver
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let envelope = unwrapInboundIn(data)
        driver.transport.sockets.meter.countReceived(envelope.data.readableBytes)
        guard let source = Address(envelope.remoteAddress) else { return }
        driver.receive(envelope.data, from: source)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        driver.flush()
    }

    /// Errors here concern a packet that this node sent and that could not be delivered. The
    /// channel continues to read.
    func errorCaught(context: ChannelHandlerContext, error: any Error) {}
}
