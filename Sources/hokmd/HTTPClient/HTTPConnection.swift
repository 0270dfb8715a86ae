internal import Logging
internal import NIOCore
internal import NIOHTTP1
internal import Sockets

/// A client's connection, which carries one request at a time. It stays open only after a complete
/// response, if both sides allow it.
final class HTTPConnection: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart
    typealias Outcome = Result<HTTPClient.Response, HTTPClient.Fault>

    private struct Exchange {
        let bytesMax: Int
        let done: (Outcome) -> Void
        var keepsAlive: Bool
        var response: HTTPClient.Response?
    }

    private let channel: any Channel
    private var exchange: Exchange?
    private var sentCount = 0
    private var idleTimer: Scheduled<Void>?

    /// Shorter than the time after which firewalls forget a connection without telling its ends.
    private static let idleTimeMax = TimeAmount.seconds(30)
    /// Far more than any server sends.
    private static let headerBytesMax = 128 << 10

    var isOpen: Bool { channel.isActive }

    init(on channel: any Channel, tls: TLSContext?, serverName: String?) throws {
        self.channel = channel
        guard isOpen else { throw HTTPClient.Fault(.notConnected, "the connection was closed") }
        var limits = NIOHTTPDecoderLimitConfiguration()
        limits.maxHeaderListSize = Self.headerBytesMax
        let pipeline = channel.pipeline.syncOperations
        do {
            try pipeline.addHandlers(
                HTTPRequestEncoder(),
                ByteToMessageHandler(HTTPResponseDecoder(limitConfiguration: limits)), self)
            guard let tls else { return }
            // The caller reports the errors.
            let silent = Logger(label: "http") { _ in SwiftLogNoOpLogHandler() }
            var tlsLimits = TLSLimits()
            // Only one request is written during the handshake.
            tlsLimits.queuedBytesMax = .max
            let shared = TLSLoop(eventLoop: channel.eventLoop, limits: tlsLimits, logger: silent)
            try pipeline.addHandler(
                TLSHandler(tls, loop: shared, serverName: serverName), position: .first)
        } catch {
            channel.close(promise: nil)
            throw error
        }
    }

    /// - Parameter call: if it ends before the response does, the connection is closed.
    func send(
        _ head: HTTPRequestHead, _ request: HTTPClient.Request,
        cancelledBy call: EventLoopFuture<HTTPClient.Response>, done: @escaping (Outcome) -> Void
    ) {
        idleTimer?.cancel()
        sentCount += 1
        exchange = Exchange(
            bytesMax: request.responseBytesMax, done: done, keepsAlive: head.isKeepAlive)
        call.assumeIsolated().whenFailure { [self, number = sentCount] _ in
            if number == sentCount { finish(.failure(.timedOut)) }
        }
        guard isOpen else { return ended() }
        typealias Part = HTTPClientRequestPart
        channel.write(Part.head(head), promise: nil)
        if !request.body.isEmpty {
            channel.write(Part.body(.byteBuffer(ByteBuffer(bytes: request.body))), promise: nil)
        }
        channel.writeAndFlush(Part.end(nil), promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard let bytesMax = exchange?.bytesMax else { return context.close(promise: nil) }
        switch unwrapInboundIn(data) {
        case .head(let head):
            exchange?.response = .init(status: Int(head.status.code), headers: head.headers)
            if !head.isKeepAlive || head.status == .switchingProtocols {
                exchange?.keepsAlive = false
            }
        case .body(let bytes):
            guard (exchange?.response?.body.count ?? 0) + bytes.readableBytes <= bytesMax else {
                return fail(.init(.invalid, "the response is larger than \(bytesMax) bytes"))
            }
            exchange?.response?.body += bytes.readableBytesView
        case .end: if let response = exchange?.response { finish(.success(response)) }
        }
    }

    func channelInactive(context: ChannelHandlerContext) { ended() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error {
        case HTTPParserError.invalidEOFState: ended()
        case TLSError.endedInHandshake, TLSError.handshakeTimeout: fail(.init(.noHandshake, error))
        case is TLSError: fail(.init(.invalid, error))
        case is IOError: fail(.init(earlyEnd, error))
        default: fail(.init(.invalid, "the response is not valid HTTP"))
        }
    }

    private var earlyEnd: HTTPClient.Fault.Kind {
        exchange?.response == nil ? .unanswered : .interrupted
    }

    private func ended() {
        fail(.init(earlyEnd, "the connection ended without a complete response"))
    }

    private func fail(_ fault: HTTPClient.Fault) { finish(.failure(fault)) }

    private func finish(_ outcome: Outcome) {
        let exchange = exchange.take()
        idleTimer?.cancel()
        if case .success = outcome, exchange?.keepsAlive == true {
            idleTimer = channel.eventLoop.scheduleTask(in: Self.idleTimeMax) { [channel] in
                channel.close(promise: nil)
            }
        } else {
            channel.close(promise: nil)
        }
        exchange?.done(outcome)
    }
}
