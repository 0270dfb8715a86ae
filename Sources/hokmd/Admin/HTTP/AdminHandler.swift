internal import NIOCore
internal import NIOHTTP1

/// Handles a connection to the admin port: collects a request, passes it to the responder, and
/// writes the response. NIO's pipelining handler in front of it delivers one request at a time.
final class AdminHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let responder: AdminResponder
    /// The client's IP address.
    private let peer: String
    private var state = State.awaitingHead
    private var isFirst = true
    /// The client has closed its sending direction, but may still wait for a response.
    private var isInputClosed = false

    private enum State {
        case awaitingHead
        case collecting(HTTPRequestHead, body: [UInt8])
        case answering(HTTPRequestHead)
        /// The last response is being written. Further input is ignored.
        case finishing
        /// The last response is written. Input is ignored until the client closes its direction.
        case draining
    }

    init(responder: AdminResponder, peer: String) {
        self.peer = peer
        self.responder = responder
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch (unwrapInboundIn(data), state) {
        case (.head(let head), .awaitingHead):
            state = .collecting(head, body: [])
            answerExpectation(head, context: context)
        case (.body(let part), .collecting(let head, var body)):
            body += part.readableBytesView
            if body.count > AdminLimits.bodyBytesMax {
                refuseBody(head, context: context)
            } else {
                state = .collecting(head, body: body)
            }
        case (.end, .collecting(let head, let body)):
            state = .answering(head)
            answer(AdminRequest(head, body: body), head: head, context: context)
        default:
            break
        }
    }

    /// A client with a long body may first ask whether to send it (RFC 9110 section 10.1.1).
    private func answerExpectation(_ head: HTTPRequestHead, context: ChannelHandlerContext) {
        guard head.version == .http1_1,
            head.headers[canonicalForm: "expect"].contains(where: {
                $0.lowercased() == "100-continue"
            })
        else { return }
        let length = head.headers["content-length"].first.flatMap { Int($0) } ?? 0
        guard length <= AdminLimits.bodyBytesMax else { return refuseBody(head, context: context) }
        let goOn = HTTPResponseHead(version: .http1_1, status: .continue)
        context.writeAndFlush(wrapOutboundOut(.head(goOn)), promise: nil)
    }

    private func refuseBody(_ head: HTTPRequestHead, context: ChannelHandlerContext) {
        state = .finishing
        let response = AdminResponse(
            413, error: "invalid",
            reason: "a body may have at most \(AdminLimits.bodyBytesMax) bytes")
        write(response, to: head, closes: true, context: context)
    }

    private func answer(
        _ request: AdminRequest, head: HTTPRequestHead, context: ChannelHandlerContext
    ) {
        let reply = responder.reply(to: request, from: peer, isFirst: isFirst)
        isFirst = false
        switch reply {
        case .ready(let response): finish(response, closes: !head.isKeepAlive, context: context)
        case .later(let response): wait(for: response, head: head, context: context)
        }
    }

    private func wait(
        for response: @escaping @Sendable () async -> AdminResponse, head: HTTPRequestHead,
        context: ChannelHandlerContext
    ) {
        let loop = context.eventLoop
        let promise = loop.makePromise(of: AdminResponse.self)
        promise.completeWithTask { await response() }
        let bound = NIOLoopBound((self, context), eventLoop: loop)
        let deadline = loop.scheduleTask(in: TimeAmount(AdminLimits.answerTimeMax)) {
            let late = AdminResponse(504, error: "unavailable", reason: "no answer in time")
            bound.value.0.finish(late, closes: true, context: bound.value.1)
        }
        promise.futureResult.assumeIsolated().whenSuccess { response in
            deadline.cancel()
            self.finish(response, closes: !head.isKeepAlive, context: context)
        }
    }

    private func finish(
        _ response: AdminResponse, closes: Bool, context: ChannelHandlerContext
    ) {
        guard case .answering(let head) = state else { return }
        let closes = closes || isInputClosed
        state = closes ? .finishing : .awaitingHead
        write(response, to: head, closes: closes, context: context)
    }

    private func write(
        _ response: AdminResponse, to head: HTTPRequestHead, closes: Bool,
        context: ChannelHandlerContext
    ) {
        var fields: HTTPHeaders = [
            "Content-Type": response.contentType, "Content-Length": "\(response.body.count)",
            "Cache-Control": "no-store", "X-Content-Type-Options": "nosniff",
        ]
        for header in response.headers { fields.add(name: header.name, value: header.value) }
        if closes {
            fields.add(name: "Connection", value: "close")
        } else if head.version == .http1_0 {
            // HTTP/1.0 clients do not expect the connection to stay open.
            fields.add(name: "Connection", value: "keep-alive")
        }
        let status = HTTPResponseStatus(statusCode: response.status)
        context.write(
            wrapOutboundOut(
                .head(HTTPResponseHead(version: .http1_1, status: status, headers: fields))),
            promise: nil)
        if head.method != .HEAD {
            context.write(
                wrapOutboundOut(.body(.byteBuffer(ByteBuffer(bytes: response.body)))), promise: nil)
        }
        let written = context.writeAndFlush(wrapOutboundOut(.end(nil)))
        guard closes else { return }
        written.assumeIsolated().whenComplete { _ in self.drain(context) }
    }

    /// Closes the sending direction, and the connection once the client has closed its own. Closing
    /// a socket with unread bytes would send a TCP reset, which can make the client lose the
    /// response.
    private func drain(_ context: ChannelHandlerContext) {
        state = .draining
        context.close(mode: isInputClosed ? .all : .output, promise: nil)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        switch (event, state) {
        case (ChannelEvent.inputClosed, _):
            inputClosed(context)
        case (is IdleStateHandler.IdleStateEvent, .answering):
            break
        case (is IdleStateHandler.IdleStateEvent, _):
            context.close(promise: nil)
        default:
            context.fireUserInboundEventTriggered(event)
        }
    }

    /// The client may still wait for the response to its request.
    private func inputClosed(_ context: ChannelHandlerContext) {
        isInputClosed = true
        switch state {
        case .answering, .finishing: break
        case .awaitingHead, .collecting, .draining: context.close(promise: nil)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch (error, state) {
        case (is IOError, _): context.close(promise: nil)
        // The decoder still reports errors in input that is ignored.
        case (_, .finishing), (_, .draining): break
        // The handler in front has already responded with 400.
        case (is HTTPParserError, _): drain(context)
        default: context.close(promise: nil)
        }
    }
}
