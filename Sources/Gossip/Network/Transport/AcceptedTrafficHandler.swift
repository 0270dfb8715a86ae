internal import NIOCore

/// Puts a meter in front of each connection that a listening channel accepts.
final class AcceptedTrafficHandler: ChannelInboundHandler, Sendable {
    typealias InboundIn = any Channel

    private let meter = TrafficMeter()

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        // Fails only for a connection that is closed already, which has no bytes to count.
        _ = unwrapInboundIn(data).pipeline.addHandler(meter)
        context.fireChannelRead(data)
    }
}
