internal import Core
internal import NIOCore

/// Handles one stream request of another node: receives its frame, sends the answer and closes the
/// stream. A frame that is no valid request of a member or an invited node gets no answer.
final class AnswerHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let driver: GossipDriver
    private let source: Address
    private var frame = StreamFrame()
    private var isDone = false
    private var timer: Scheduled<Void>?

    init(_ driver: GossipDriver, source: Address) {
        self.driver = driver
        self.source = source
    }

    func channelActive(context: ChannelHandlerContext) {
        let loop = context.eventLoop.assumeIsolated()
        // One timer for the whole request, so that a slow sender can't occupy a stream for long.
        timer = loop.scheduleTask(in: driver.options.timeScale.amount(GossipLimits.answerTimeMax)) {
            context.close(promise: nil)
        }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isDone else { return }
        var buffer = unwrapInboundIn(data)
        switch frame.add(&buffer) {
        case .incomplete:
            return
        case .complete:
            isDone = true
            guard let task = driver.transport.guests?(frame.bytes, source) else {
                return Self.finish(context.channel, with: driver.answer(frame.bytes, from: source))
            }
            let channel = context.channel
            // The packet may turn out to be a member's after all.
            context.eventLoop.makeFutureWithTask { await task.value }.assumeIsolated()
                .whenSuccess { [self] reply in
                    Self.finish(channel, with: reply ?? driver.answer(frame.bytes, from: source))
                }
        case .malformed:
            isDone = true
            driver.transport.countRefusedStream()
            context.close(promise: nil)
        }
    }

    private static func finish(_ channel: any Channel, with reply: [UInt8]?) {
        guard channel.isActive else { return }
        guard let reply else { return channel.close(promise: nil) }
        channel.writeAndFlush(StreamFrame.write(reply, allocator: channel.allocator))
            .whenComplete { _ in channel.close(promise: nil) }
    }

    func channelInactive(context: ChannelHandlerContext) {
        timer?.cancel()
        timer = nil
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
