internal import Core
internal import DequeModule
internal import Glibc
package import NIOCore
internal import Platform
internal import Sockets
internal import Synchronization

/// An HTTP/1.1 client for one server, for callers on event loops. libcurl blocks, so each running request has a
/// thread.
///
/// A server may move while its former machine still answers. So after each request without success, the
/// client closes its connections and looks the name up again.
// `@unchecked` is safe: the variables are used only on `loop`.
package final class HTTPClient: @unchecked Sendable {
    private struct Call {
        let request: Request
        let deadline: NIODeadline
        /// The first outcome completes the promise, which ignores the later ones.
        let promise: EventLoopPromise<Response>
    }

    package let endpoint: HTTPEndpoint
    private let tls: ClientTLS
    private let proxy: String?
    private let keptConnectionsMax: Int?
    private let loop: any EventLoop
    /// Nil if there is no name, or if a proxy may be the only one that can look it up.
    private var addresses: ServerAddresses?
    private let credentials = Mutex<(value: ClientCredentials, until: NIODeadline)?>(nil)

    private var waiting: Deque<Call> = []
    private var runningCount = 0
    /// libcurl keeps a connection in each.
    private var idle: [CurlHandle] = []
    private var idleTimer: Scheduled<Void>?

    /// libcurl itself reads `NO_PROXY`.
    private static let configuredProxy = ["https_proxy", "HTTPS_PROXY"]
        .compactMap { (name: String) in getenv(name).map { String(cString: $0) } }
        .first { !$0.isEmpty }
    /// Renewed certificates are in use after this time.
    private static let credentialsLifetime = TimeAmount.seconds(60)
    /// How long a caller waits for a body that it does not need, so that the connection can be used
    /// again. It also limits how fast connections with endless bodies add up.
    private static let bodyWaitMax = TimeAmount.seconds(1)

    /// - Parameters:
    ///   - keptConnectionsMax: the number of requests at a time, whose connections stay open. A
    ///     request is sent again if such a connection ends without a response, so it must be safe
    ///     to repeat. With nil, each request has a connection of its own and is sent at most once.
    ///   - loop: must run until the process ends, because a thread may outlast its request.
    package init(
        _ endpoint: HTTPEndpoint, tls: ClientTLS = ClientTLS(), keptConnectionsMax: Int? = nil,
        on loop: any EventLoop
    ) {
        self.endpoint = endpoint
        self.tls = tls
        self.keptConnectionsMax = keptConnectionsMax
        self.loop = loop
        proxy = tls.mayUseProxy(for: endpoint) ? Self.configuredProxy : nil
        guard proxy == nil, let host = endpoint.host, Address(host: host, port: 0) == nil else {
            return
        }
        addresses = ServerAddresses(host: host, on: loop)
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
        loop.execute {
            self.waiting.append(Call(request: request, deadline: deadline, promise: promise))
            self.runWaiting()
        }
        return promise
    }

    private func runWaiting() {
        while runningCount < (keptConnectionsMax ?? .max), let call = waiting.popFirst() {
            runningCount += 1
            let transfer = Transfer(
                call.request, to: endpoint, tls: tls, proxy: proxy, until: call.deadline
            ) { [loop] head in
                // The transfer goes on, because some servers cancel their work when the client leaves.
                let end = min(.now() + Self.bodyWaitMax, call.deadline - .milliseconds(1))
                loop.scheduleTask(deadline: end) { call.promise.succeed(head) }
            }
            call.promise.futureResult.whenComplete { outcome in
                if case .failure = outcome { transfer.cancel() }
                self.loop.execute {
                    self.runningCount -= 1
                    self.runWaiting()
                }
            }
            let ready = addresses?.refreshed() ?? loop.makeSucceededVoidFuture()
            ready.whenSuccess { self.run(transfer, for: call) }
        }
    }

    private func run(_ transfer: Transfer, for call: Call) {
        guard transfer.isWanted else { return }
        let known = addresses?.ordered
        let handle = idle.popLast() ?? CurlHandle()
        do {
            guard known != [] else { throw Fault.unknownName }
            try DetachedThread.start { [self] in
                let outcome = Result {
                    try transfer.perform(
                        on: handle, addresses: known, credentials: readCredentials())
                }
                loop.execute { self.finish(call, on: handle, outcome) }
            }
        } catch { finish(call, on: handle, .failure(Fault(.notConnected, error))) }
    }

    private func finish(_ call: Call, on handle: CurlHandle, _ outcome: Result<Response, any Error>)
    {
        if (try? outcome.get())?.isSuccess != true {
            addresses?.requestFailed(at: handle.peer)
            idle = []
        } else if idle.count < keptConnectionsMax ?? 0 {
            idle.append(handle)
            idleTimer?.cancel()
            idleTimer = loop.scheduleTask(in: .seconds(Transfer.connectionSecondsMax)) {
                self.idle = []
            }
        }
        call.promise.completeWith(outcome)
    }

    /// Blocks. Nil if the server is not verified.
    private func readCredentials() throws -> ClientCredentials? {
        guard endpoint.isTLS, tls.verifies else { return nil }
        let identity = tls.certificateFile.map {
            CertificateFiles(certificate: $0, key: tls.keyFile ?? $0)
        }
        return try credentials.withLock { known in
            if let known, .now() < known.until { return known.value }
            do {
                let value = try ClientCredentials(
                    authorityFile: tls.authorityFile, identity: identity)
                known = (value, .now() + Self.credentialsLifetime)
                return value
            } catch { throw Fault(.unusable, error) }
        }
    }
}
