internal import Core
internal import Link
internal import Logging
internal import NIOCore
internal import NIOHTTP1
internal import Platform
internal import Sockets

/// Handles HTTP/1.1 on a new connection until the connection closes or becomes a WebSocket.
///
/// It receives requests from NIO's decoder and writes each response itself, as one buffer.
final class HTTPHandler<Source: SessionSource>: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let channel: OpeningChannel
    private let loop: ConnectionLoop
    private let source: Source
    private let routes: Routes
    private let client: ClientAdmission
    private var state: State
    private var context: ChannelHandlerContext?
    /// The bytes received since the current head began.
    private var headBytes = 0
    /// Whether the current read has completed a head, so that a further one is pipelined.
    private var hasReadHead = false
    private var overhead = OverheadBudget()
    private var answers = 0
    private var missedRead = false
    /// The number of unsent bytes at the last check of the deadline.
    private var waitingBytes = 0
    /// Whether the connection uses TLS. The TLS handshake has a deadline of its own, so the one for
    /// the request's head starts after it.
    private let isSecured: Bool
    /// When this connection must close because the gateway is stopping.
    private var departure = Instant.never
    var loopIndex = -1

    private enum State {
        case awaitingHead
        /// The head is complete. The response follows at the end of the request, which has no body.
        case awaitingEnd(HTTPRequestHead)
        /// Other nodes are asked for the last response. Further bytes are ignored.
        case answering
        /// The last response was sent. Further bytes are ignored until the client closes its side.
        case draining
        case upgraded
        case gone
    }

    init(
        _ channel: OpeningChannel, loop: ConnectionLoop, source: Source, routes: Routes,
        client: ClientAdmission,
        isSecured: Bool
    ) {
        self.isSecured = isSecured
        self.channel = channel
        self.loop = loop
        self.source = source
        self.routes = routes
        self.client = client
        state = .awaitingHead
    }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        loop.join(self, deadline: isSecured ? .never : headDeadline)
    }

    /// The deadline for a head that may begin now.
    private var headDeadline: Instant {
        // With the PROXY protocol, a new connection belongs to one client.
        let isPooled = client.isProxy && (answers > 0 || loop.limits.proxyProtocol == .never)
        let time = isPooled ? loop.limits.proxyIdleMax : loop.limits.requestHeadTimeMax
        return min(loop.now + time, departure)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if event is TLSHandshakeDone, case .awaitingHead = state {
            loop.setDeadline(headDeadline, of: self)
        }
        context.fireUserInboundEventTriggered(event)
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        leaveLoop(.gone)
    }

    func channelInactive(context: ChannelHandlerContext) {
        leaveLoop(.gone)
        context.fireChannelInactive()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch (state, unwrapInboundIn(data)) {
        case (.awaitingHead, .head(let head)):
            headBytes = 0
            // A client that sends requests without reading the responses gets only those that
            // already wait.
            guard context.channel.isWritable else { return drain() }
            received(head)
        case (.awaitingEnd(let head), .end):
            state = .awaitingHead
            answer(head)
        default:
            break
        }
    }

    func read(context: ChannelHandlerContext) {
        // A client that floods a closing connection waits for the deadline.
        if case .draining = state, overhead.isExhausted { return }
        // Read no more requests until the client has read its responses.
        guard context.channel.isWritable else {
            missedRead = true
            return
        }
        context.read()
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if context.channel.isWritable, missedRead {
            missedRead = false
            context.read()
        }
        context.fireChannelWritabilityChanged()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let refusal = error as? ProxyHeaderRefusal, !isSecured, case .awaitingHead = state {
            return send(HTTPResponse(.badRequest, text: refusal.reason, closes: true))
        }
        guard let error = error as? HTTPParserError else {
            // The decoder reports that it has stopped. That is no reason to reset a response that
            // is still being sent.
            if case .draining = state, !(error is IOError) { return }
            return context.close(mode: .all, promise: nil)
        }
        guard case .awaitingHead = state else { return drain() }
        if error == .headerOverflow {
            refuseHead()
        } else {
            loop.counters.count(.badRequests)
            log(.badRequest)
            send(HTTPResponse(.badRequest, text: "not HTTP/1.1", closes: true))
        }
    }
}

// MARK: - Requests

extension HTTPHandler {
    func readBegan() {
        hasReadHead = false
        if case .draining = state { overhead.spend(.filler, now: loop.now) }
    }

    /// Counts the bytes of a head.
    ///
    /// - Returns: whether the decoder gets the bytes.
    func willDecode(_ bytes: Int) -> Bool {
        switch state {
        case .awaitingHead:
            if headBytes == 0 {
                loop.noLaterThan(loop.now + loop.limits.requestHeadTimeMax, of: self)
            }
            headBytes += bytes
        case .awaitingEnd, .upgraded: break
        case .answering, .draining, .gone: return false
        }
        return true
    }

    func didDecode() {
        if case .awaitingHead = state, headBytes > loop.limits.requestHeadBytesMax { refuseHead() }
    }

    private func received(_ head: HTTPRequestHead) {
        loop.counters.count(.requests)
        if hasReadHead { overhead.spend(.pipelinedRequest, now: loop.now) }
        hasReadHead = true
        guard head.bytes <= loop.limits.requestHeadBytesMax else { return refuseHead() }
        guard !isRefused(head) else { return refuseConnection(head) }
        // No route accepts a body. Respond without reading it and close the connection.
        guard !head.hasBody else { return answer(head, last: true) }
        state = .awaitingEnd(head)
    }

    /// A full node must fail the readiness check of a load balancer. It passes the liveness check, or an engine
    /// would replace it. A returning user needs the page and a WebSocket.
    private func isRefused(_ head: HTTPRequestHead) -> Bool {
        guard client.decision != .admitted || client.isNodeFull else { return false }
        switch routes.healthCheck(head) {
        case .liveness: return false
        case .readiness where client.isNodeFull: return true
        case .readiness, nil:
            guard loop.limits.admitsReturns else { return client.decision != .admitted }
            return client.decision == .refused(.connections)
                && !head.headers.contains(name: "upgrade")
        }
    }

    private func answer(_ head: HTTPRequestHead, last: Bool = false) {
        switch routes.answer(head, isFromProxy: client.isProxy, isSecured: isSecured) {
        case .challenge(let token): answerLater { await $0.response(toChallenge: token) }
        case .replay(let request): answerLater { await $0.replays(request).response }
        case .respond(var response):
            if overhead.isExhausted { log(.pipelining) }
            // The decoder stops after a request with an `Upgrade` header, such as an offer of
            // HTTP/2, so the connection must close. A client repeats the pipelined requests that
            // remain unanswered (RFC 9112 section 9.3.2).
            response.closes =
                response.closes || last || !head.isKeepAlive || overhead.isExhausted
                || head.headers.contains(name: "upgrade") || client.decision != .admitted
                || departure != .never
            response.announcesKeepAlive = head.version.minor == 0
            send(response, to: head)
        case .refuse(var response, let event):
            loop.counters.count(event)
            logRefusal(event, head)
            response.closes = true
            send(response, to: head)
        case .upgrade where last:
            loop.counters.count(.refusedUpgrade)
            log(.badUpgrade)
            send(
                HTTPResponse(
                    .badRequest, text: "an upgrade request must not have a body", closes: true))
        case .upgrade(let service, let response):
            // Before the upgrade, a proxy may have used this connection for several clients. From
            // now on it belongs to one.
            client.identify(by: head.headers)
            guard client.decision == .admitted || loop.limits.admitsReturns && service == .play
            else {
                return refuseConnection(head)
            }
            upgrade(to: service, response)
        }
    }

    private func answerLater(_ find: @escaping @Sendable (Routes) async -> HTTPResponse) {
        state = .answering
        loop.setDeadline(headDeadline, of: self)
        let answer = loop.eventLoop.makeFutureWithTask { [routes] in await find(routes) }
        answer.assumeIsolated().whenSuccess { response in
            guard case .answering = self.state else { return }
            var response = response
            response.closes = true
            self.send(response)
        }
    }

    private func upgrade(to service: Routes.Service, _ response: HTTPResponse) {
        switch service {
        case .play:
            upgrade(response) { source.session(for: $0, now: $1) }
        case .echo(nil):
            upgrade(response) { _, _ in EchoSession() }
        case .echo(let room?):
            upgrade(response) { _, now in source.echo(room, now: now) }
        }
    }

    private func refuseHead() {
        loop.counters.count(.headsTooLarge)
        log(.headTooLarge, ["limit": "\(loop.limits.requestHeadBytesMax)"])
        send(
            HTTPResponse(
                .headTooLarge, text: "at most \(loop.limits.requestHeadBytesMax) bytes",
                closes: true))
    }

    private func refuseConnection(_ head: HTTPRequestHead) {
        if loop.limits.admitsReturns { client.reportRefusal() }
        send(
            HTTPResponse(
                .unavailable, text: "too many connections",
                headers: [HTTPResponse.Header("Retry-After", "5")], closes: true), to: head)
    }

    private func log(_ reason: RefusalLog.Reason, _ metadata: Logger.Metadata = [:]) {
        loop.refusals.log(reason, from: client.address, now: loop.now, metadata)
    }

    private func logRefusal(_ event: Counter, _ head: HTTPRequestHead) {
        func field(_ name: String) -> Logger.MetadataValue {
            "\(head.headers[name].joined(separator: ", ").prefix(200))"
        }
        if event == .refusedOrigin {
            log(.origin, ["origin": field("origin"), "host": field("host")])
        } else if event == .refusedUpgrade, head.headers.contains(name: "sec-websocket-key"),
            !head.headers.contains(name: "upgrade")
        {
            // A proxy that is not configured for WebSocket removes the hop-by-hop headers `Upgrade`
            // and `Connection` but keeps the key.
            log(.noUpgrade, ["host": field("host")])
        } else {
            log(event == .refusedUpgrade ? .badUpgrade : .badRequest)
        }
    }

    /// - Parameter head: the head of the request, if it could be read.
    private func send(_ response: HTTPResponse, to head: HTTPRequestHead? = nil) {
        guard let context else { return }
        let withBody = head?.method != .HEAD
        var buffer = context.channel.allocator.buffer(
            capacity: 512 + (withBody ? response.body.readableBytes : 0))
        response.write(to: &buffer, withBody: withBody, date: HTTPDate.now)
        context.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
        // A failed write closes the channel before it returns.
        guard self.context != nil else { return }
        answers += 1
        guard !response.closes else { return drain() }
        loop.setDeadline(headDeadline, of: self)
    }

    /// Closes the sending side and ignores the client's bytes until the client closes its side.
    /// Closing the socket while it has unread bytes would send a reset, and the client could lose
    /// the response.
    private func drain() {
        if case .draining = state { return }
        // The decoder may report errors even after the connection has left the loop.
        guard loopIndex >= 0 else { return }
        state = .draining
        loop.setDeadline(loop.now.advanced(by: loop.limits.closeTimeMax), of: self)
        context?.close(mode: .output, promise: nil)
    }
}

// MARK: - The upgrade

extension HTTPHandler {
    /// Sends the 101 response and passes the socket to a WebSocket handler, which also gets the
    /// bytes that followed the request.
    private func upgrade<Session: WebSocketSession>(
        _ response: HTTPResponse, session: (SocketAddress?, Instant) -> Session
    ) {
        guard let context else { return }
        var buffer = context.channel.allocator.buffer(capacity: 256)
        response.write(to: &buffer, withBody: false, date: HTTPDate.now)
        context.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
        guard self.context != nil else { return }
        loop.counters.count(.upgrades)
        leaveLoop(.upgraded)

        let now = loop.now
        let peer = WebSocketConnection.Peer(
            address: client.address, isLimited: client.isLimited,
            refused: client.decision == .admitted ? nil : client)
        let webSocket = WebSocketHandler(
            session(peer.limitedAddress?.socketAddress, now), loop: loop, peer: peer, now: now)
        let pipeline = context.pipeline.syncOperations
        do {
            let decoder = try pipeline.context(
                handlerType: ByteToMessageHandler<HTTPRequestDecoder>.self)
            pipeline.removeHandler(context: context, promise: nil)
            // The removal takes effect in the next tick, when the decoder forwards its remaining
            // bytes.
            let isRemoved = pipeline.removeHandler(context: decoder)
            isRemoved.assumeIsolated().whenComplete { _ in self.channel.detach(webSocket.attach) }
        } catch {
            context.close(mode: .all, promise: nil)
        }
    }

    private func leaveLoop(_ next: State) {
        switch state {
        case .upgraded, .gone:
            break
        case .awaitingHead, .awaitingEnd, .answering, .draining:
            state = next
            loop.remove(self)
        }
        if case .gone = next { context = nil }
    }
}

// MARK: - Deadlines

extension HTTPHandler: LoopConnection {
    func deadlineReached(now: Instant) {
        guard let context else { return }
        if now < departure, checkReadProgress() {
            return loop.setDeadline(headDeadline, of: self)
        }
        switch state {
        case .awaitingHead where departure <= now || isIdle:
            // The connection is idle between two requests, or the gateway is stopping.
            drain()
        case .awaitingHead, .awaitingEnd:
            loop.counters.count(.headTimeouts)
            log(.headTimeout)
            send(HTTPResponse(.requestTimeout, text: "the request took too long", closes: true))
        case .answering, .draining, .upgraded, .gone:
            context.close(mode: .all, promise: nil)
        }
    }

    var isPlayer: Bool { false }

    func leave(from start: Instant, until end: Instant) {
        departure = min(departure, end)
        if end <= start || isIdle { drain() } else { loop.noLaterThan(end, of: self) }
    }

    /// Whether the connection waits between two requests.
    private var isIdle: Bool {
        if case .awaitingHead = state { answers > 0 && headBytes == 0 } else { false }
    }

    /// Whether a response is being sent and the client has read some of it since the last check.
    private func checkReadProgress() -> Bool {
        let waiting = channel.socket.unsentBytes
        defer { waitingBytes = waiting }
        return waiting > 0 && (waitingBytes == 0 || waiting < waitingBytes)
    }
}

extension HTTPRequestHead {
    /// The approximate size of the head as received; white space may differ.
    fileprivate var bytes: Int {
        let line = method.rawValue.utf8.count + uri.utf8.count + 12
        return headers.reduce(line + 2) { $0 + $1.name.utf8.count + $1.value.utf8.count + 4 }
    }

    fileprivate var hasBody: Bool {
        headers.contains(name: "transfer-encoding")
            || headers["content-length"].contains { $0 != "0" }
    }
}
