internal import AdminRoutes
internal import NIOCore

/// Closes a connection to the admin port whose client takes too long. Bytes that trickle in extend
/// no deadline. It is the first handler of the pipeline, so it also covers the TLS handshake.
final class AdminDeadline: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    enum Phase {
        case receiving
        /// The node computes a response, which `AdminHandler` limits itself.
        case answering
        case sending
        case idle
        /// The last response is written, and the client has to close the connection.
        case closing
    }

    /// Set after a request for another protocol: NIO's decoder would store all further bytes.
    var discardsInput = false
    private let requestTimeMax: Duration
    private var phase = Phase.receiving
    private var timer: Scheduled<Void>?
    private var context: ChannelHandlerContext?

    init(requestTimeMax: Duration) {
        self.requestTimeMax = requestTimeMax
    }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        enter(.receiving)
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        timer.take()?.cancel()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if phase == .idle { enter(.receiving) }
        if !discardsInput { context.fireChannelRead(data) }
    }

    func enter(_ phase: Phase) {
        self.phase = phase
        timer.take()?.cancel()
        let limit: Duration? =
            switch phase {
            case .receiving, .closing: requestTimeMax
            case .answering: nil
            case .sending: AdminLimits.sendTimeMax
            case .idle: AdminLimits.idleTimeMax
            }
        guard let limit, let context else { return }
        timer = context.eventLoop.assumeIsolated().scheduleTask(in: TimeAmount(limit)) {
            context.close(promise: nil)
        }
    }
}
