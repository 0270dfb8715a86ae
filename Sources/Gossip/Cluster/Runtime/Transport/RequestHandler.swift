internal import Glibc
internal import NIOCore
internal import NIOPosix
internal import Platform

/// Handles one stream request of this node: sends its frame, and reports the result exactly once.
final class RequestHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let packet: [UInt8]
    private var frame = StreamFrame()
    private var report: ((Result<[UInt8], any Error>) -> Void)?

    /// The stream ended without a valid answer.
    struct NoAnswer: Error {}

    private init(_ packet: [UInt8], report: @escaping (Result<[UInt8], any Error>) -> Void) {
        self.packet = packet
        self.report = report
    }

    /// - Parameter target: nil if this node has no way to the address.
    static func send(
        _ packet: [UInt8], to target: SocketAddress?, on loop: any EventLoop, limit: TimeAmount,
        meter: TrafficMeter? = nil
    ) -> EventLoopFuture<[UInt8]> {
        guard let target else {
            return loop.makeFailedFuture(IOError(errnoCode: ENETUNREACH, reason: "connect"))
        }
        let answer = loop.makePromise(of: [UInt8].self)
        let timer = loop.scheduleTask(in: limit) { answer.fail(ChannelError.connectTimeout(limit)) }
        ClientBootstrap(group: loop)
            .connectTimeout(limit)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let meter { try pipeline.addHandler(meter) }
                    try pipeline.addHandler(RequestHandler(packet) { answer.completeWith($0) })
                }
            }
            .connect(to: target).whenComplete { result in
                switch result {
                case .failure(let error): answer.fail(error)
                case .success(let channel):
                    answer.futureResult.whenComplete { _ in channel.close(promise: nil) }
                }
            }
        return answer.futureResult.always { _ in timer.cancel() }
    }

    static func isRefusal(_ error: any Error) -> Bool {
        error is NoAnswer || (error as? IOError)?.errnoCode == ECONNRESET
    }

    func channelActive(context: ChannelHandlerContext) {
        let frame = StreamFrame.write(packet, allocator: context.channel.allocator)
        context.writeAndFlush(wrapOutboundOut(frame), promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var buffer = unwrapInboundIn(data)
        switch frame.add(&buffer) {
        case .incomplete: break
        case .complete: end(.success(frame.bytes), context)
        case .malformed: end(.failure(NoAnswer()), context)
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        end(.failure(NoAnswer()), context)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        end(.failure(error), context)
    }

    private func end(_ result: Result<[UInt8], any Error>, _ context: ChannelHandlerContext) {
        guard let report else { return }
        self.report = nil
        context.close(promise: nil)
        report(result)
    }
}
