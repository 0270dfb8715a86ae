internal import AdminRoutes
internal import Core
internal import NIOCore
internal import NIOHTTP1
internal import Platform

/// Handles a connection to the admin port: collects a request, passes it to the responder, and
/// writes the response. NIO's pipelining handler in front of it delivers one request at a time.
final class AdminHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let responder: AdminResponder
    private let peer: AdminPeer
    private let deadline: AdminDeadline
    private let connections: AdminConnections
    private var state = State.awaitingHead
    /// Set while a response is being written.
    private var sending: EventLoopFuture<Void>?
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

    init(
        responder: AdminResponder, peer: AdminPeer, deadline: AdminDeadline,
        connections: AdminConnections
    ) {
        self.deadline = deadline
        self.connections = connections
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
            if head.offersUpgrade { deadline.discardsInput = true }
            let request = AdminRequest(head, body: body)
            guard let sending else { return answer(request, head: head, context: context) }
            // Responses must not pile up for a client that sends requests and does not read.
            sending.assumeIsolated().whenSuccess {
                context.eventLoop.assumeIsolated().execute {
                    self.answer(request, head: head, context: context)
                }
            }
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
        deadline.enter(.answering)
        let reply = responder.reply(to: request, from: peer, isFirst: isFirst) {
            connections.recordAccess(of: context.channel)
        }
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
        let closes = closes || isInputClosed || head.offersUpgrade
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
        fields.add(contentsOf: response.headers)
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
        deadline.enter(.sending)
        let written = context.eventLoop.makePromise(of: Void.self)
        sending = written.futureResult
        written.futureResult.assumeIsolated().whenComplete { result in
            self.sending = nil
            guard case .success = result else { return context.close(promise: nil) }
            if closes { self.drain(context) } else { self.awaitRequest() }
        }
        // The pipelining handler may deliver the next request within this call.
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: written)
    }

    private func awaitRequest() {
        switch state {
        case .awaitingHead: deadline.enter(.idle)
        case .collecting: deadline.enter(.receiving)
        case .answering, .finishing, .draining: break
        }
    }

    /// Closes the sending direction, and the connection once the client has closed its own. Closing
    /// a socket with unread bytes would send a TCP reset, which can make the client lose the
    /// response.
    private func drain(_ context: ChannelHandlerContext) {
        state = .draining
        deadline.enter(.closing)
        context.close(mode: isInputClosed ? .all : .output, promise: nil)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard case ChannelEvent.inputClosed = event else {
            return context.fireUserInboundEventTriggered(event)
        }
        inputClosed(context)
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

extension HTTPRequestHead {
    /// Whether the client offers another protocol, as Java's does with HTTP/2. The port declines
    /// (RFC 9110 section 7.8). NIO's decoder reads no further request, so the connection must end.
    fileprivate var offersUpgrade: Bool { method == .CONNECT || headers.contains(name: "upgrade") }
}

/// Adds `Date` to every response, including the ones that NIO itself sends after invalid HTTP.
final class DateHandler: ChannelOutboundHandler {
    typealias OutboundIn = HTTPServerResponsePart
    typealias OutboundOut = HTTPServerResponsePart

    func write(
        context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?
    ) {
        guard case .head(var head) = unwrapOutboundIn(data), head.status != .continue else {
            return context.write(data, promise: promise)
        }
        head.headers.add(name: "Date", value: HTTPDate.now)
        context.write(wrapOutboundOut(.head(head)), promise: promise)
    }
}
