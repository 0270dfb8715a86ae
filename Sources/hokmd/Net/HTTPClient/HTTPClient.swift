internal import DequeModule
package import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import Sockets

/// An HTTP/1.1 client for one server. It follows no redirects and uses no proxy, so credentials go
/// to the configured address only.
///
/// A server may move while its former machine still answers. So after each request without success, the
/// client closes its connections and looks the name up again.
// `@unchecked` is safe: the variables are used only on `loop`.
package final class HTTPClient: @unchecked Sendable {
    private struct Call {
        let head: HTTPRequestHead
        let request: Request
        let deadline: NIODeadline
        /// The first outcome completes the promise, which ignores the later ones.
        let promise: EventLoopPromise<Response>
    }

    package let endpoint: HTTPEndpoint
    private let tls: ClientTLS
    private let keptConnectionsMax: Int?
    private let loop: any EventLoop
    /// Nil for a Unix socket.
    private var addresses: ServerAddresses?

    private var context: (value: EventLoopFuture<TLSContext?>, until: NIODeadline)?
    private var waiting: Deque<Call> = []
    private var runningCount = 0
    private var idle: [HTTPConnection] = []

    /// Loading the system's authorities costs far more than a request. Renewed certificates are in
    /// use after this time.
    private static let contextLifetime = TimeAmount.seconds(60)
    /// The runtime of Swift 6.3 can crash if two threads make the metadata of this generic class at the same
    /// time. So the first client makes it, before any connection needs it.
    private static let decoderMetadata: Void = withExtendedLifetime(
        ByteToMessageHandler(HTTPResponseDecoder())
    ) {}

    /// - Parameters:
    ///   - keptConnectionsMax: the number of requests at a time, whose connections stay open. A
    ///     request is sent again if such a connection ends without a response, so it must be safe
    ///     to repeat. With nil, each request has a connection of its own and is sent at most once.
    ///   - loop: one of a `MultiThreadedEventLoopGroup`.
    package init(
        _ endpoint: HTTPEndpoint, tls: ClientTLS = ClientTLS(), keptConnectionsMax: Int? = nil,
        on loop: any EventLoop
    ) {
        Self.decoderMetadata
        self.endpoint = endpoint
        self.tls = tls
        self.keptConnectionsMax = keptConnectionsMax
        self.loop = loop
        guard case .tcp(let host, let port) = endpoint.transport else { return }
        addresses = ServerAddresses(host: host, port: port, on: loop)
    }

    /// Sends a request from any thread. The result fails only with a `Fault`.
    ///
    /// - Parameter deadline: for everything from now to the last byte of the response.
    package func send(_ request: Request, until deadline: NIODeadline) -> EventLoopFuture<Response>
    {
        start(request, until: deadline).futureResult
    }

    /// Like `send`, but ends when its task is cancelled.
    package func response(to request: Request, until deadline: NIODeadline) async throws(Fault)
        -> Response
    {
        let promise = start(request, until: deadline)
        do {
            return try await withTaskCancellationHandler {
                try await promise.futureResult.get()
            } onCancel: {
                promise.fail(Fault(.invalid, "the call was cancelled"))
            }
        } catch {
            throw Fault(.invalid, error)
        }
    }

    private func start(_ request: Request, until deadline: NIODeadline) -> EventLoopPromise<
        Response
    > {
        let promise = loop.makePromise(of: Response.self)
        let timer = loop.scheduleTask(deadline: deadline) {
            promise.fail(self.addresses?.isUnknown == true ? Fault.noNameServer : .timedOut)
        }
        promise.futureResult.whenComplete { _ in timer.cancel() }
        do {
            let head = try request.head(for: endpoint, keepsAlive: keptConnectionsMax != nil)
            let call = Call(head: head, request: request, deadline: deadline, promise: promise)
            loop.execute {
                self.waiting.append(call)
                self.runWaiting()
            }
        } catch {
            promise.fail(error)
        }
        return promise
    }

    private func runWaiting() {
        while runningCount < (keptConnectionsMax ?? .max), let call = waiting.popFirst() {
            guard .now() < call.deadline else { continue }
            runningCount += 1
            call.promise.futureResult.whenComplete { _ in
                // Later, because the connection may still be reading.
                self.loop.execute {
                    self.runningCount -= 1
                    self.runWaiting()
                }
            }
            idle.removeAll { !$0.isIdle }
            if let connection = idle.popLast() {
                send(call, on: connection, isReused: true)
            } else {
                connect(for: call)
            }
        }
    }

    private func connect(for call: Call) {
        let resolver = addresses?.resolver().map(Optional.some) ?? loop.makeSucceededFuture(nil)
        tlsContext().and(resolver).flatMap { [loop, endpoint] context, resolver in
            guard .now() < call.deadline else { return loop.makeFailedFuture(Fault.timedOut) }
            let bootstrap = ClientBootstrap(group: loop).connectTimeout(call.deadline - .now())
            let channel =
                switch endpoint.transport {
                case .unix(let path): bootstrap.connect(unixDomainSocketPath: path)
                case .tcp(let host, let port):
                    bootstrap.resolver(resolver).connect(host: host, port: port)
                }
            return channel.and(value: context)
        }.flatMapThrowing { [self] (channel: any Channel, context: TLSContext?) in
            // The handlers are added only now, because NIO tries a channel for each address.
            let connection = try HTTPConnection(
                on: channel, tls: context, serverName: tls.serverName ?? endpoint.host)
            send(call, on: connection, isReused: false)
        }.whenFailure { [self] error in
            addresses?.requestFailed(at: nil)
            call.promise.fail(Fault(.notConnected, error))
        }
    }

    private func send(_ call: Call, on connection: HTTPConnection, isReused: Bool) {
        connection.send(
            call.head, call.request, until: call.deadline, cancelledBy: call.promise.futureResult
        ) { [self] result in
            // The server may have closed the idle connection while the request was on its way.
            if isReused, case .failure(let fault) = result, fault.kind == .unanswered {
                return connect(for: call)
            }
            if connection.isIdle { idle.append(connection) }
            if (try? result.get())?.isSuccess != true {
                addresses?.requestFailed(at: connection.peer)
                while let kept = idle.popLast() { kept.close() }
            }
            call.promise.completeWith(result.mapError { $0 })
        }
    }

    private func tlsContext() -> EventLoopFuture<TLSContext?> {
        guard endpoint.isTLS else { return loop.makeSucceededFuture(nil) }
        if let context, .now() < context.until { return context.value }
        let value = NIOThreadPool.singleton.runIfActive(eventLoop: loop) {
            [tls] () -> TLSContext? in
            let identity = tls.certificateFile.map {
                CertificateFiles(certificate: $0, key: tls.keyFile ?? $0)
            }
            do {
                return try TLSContext.client(
                    verifies: tls.verifies, authorityFile: tls.authorityFile, identity: identity)
            } catch { throw Fault(.unusable, error) }
        }
        context = (value, .now() + Self.contextLifetime)
        value.whenFailure { _ in self.context = nil }
        return value
    }
}

/// How a client and a server with an `https` address authenticate each other.
package struct ClientTLS: Equatable, Sendable {
    /// A PEM file with the only trusted authorities; nil for those of the system.
    package var authorityFile: String?
    /// A PEM file with the client's certificate, for a server that asks for one.
    package var certificateFile: String?
    /// A PEM file with that certificate's key; nil if it is in `certificateFile`.
    package var keyFile: String?
    /// The name that the server's certificate must have; nil for the host of its address.
    package var serverName: String?
    fileprivate var verifies = true

    package init(
        authorityFile: String? = nil, certificateFile: String? = nil, keyFile: String? = nil,
        serverName: String? = nil
    ) {
        self.authorityFile = authorityFile
        self.certificateFile = certificateFile
        self.keyFile = keyFile
        self.serverName = serverName
    }

    /// Accepts any certificate, so a request may contain a secret only on loopback.
    package static var unverified: ClientTLS {
        var tls = ClientTLS()
        tls.verifies = false
        return tls
    }
}
