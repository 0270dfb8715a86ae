internal import Core
internal import Glibc
internal import Logging
internal import NIOCore
internal import Platform
internal import Sockets

/// Opens the TCP sockets of a hub, and counts them so that the hub can wait until all are closed.
final class LinkSockets {
    private let loop: SocketLoop
    private let logger: Logger
    private var listener: SocketListener?
    private var openCount = 0
    private var stopped: EventLoopPromise<Void>?

    init(loop: SocketLoop, logger: Logger) {
        self.loop = loop
        self.logger = logger
    }

    func listen(on address: Address, accept: @escaping (OpeningChannel) -> Void) throws -> Address {
        precondition(listener == nil, "the hub is already listening")
        let bound = try BoundSocket(SocketAddress(ipAddress: address.host, port: Int(address.port)))
        listener = try SocketListener(adopting: bound.descriptor, on: loop, log: logger) {
            socket, peer in
            accept(self.open(socket, peer: peer))
        }
        guard let local = listener?.address, let host = local.ipAddress, let port = local.port
        else { return address }
        return Address(host: host, port: UInt16(clamping: port)) ?? address
    }

    /// Dials, and then opens or ends the connection.
    func connect(_ connection: LinkConnection, to address: Address, timeout: TimeAmount) {
        guard let target = try? SocketAddress(ipAddress: address.host, port: Int(address.port))
        else { return connection.end(.unreachable("no such address")) }
        let dialler = SocketDialler(target, on: loop, timeout: timeout) { result in
            switch result {
            case .success(let socket): connection.open(self.open(socket, peer: target))
            case .failure(let error) where error.errnoCode == ETIMEDOUT:
                connection.end(.unreachable("no answer"))
            case .failure(let error):
                connection.end(
                    .unreachable(SystemError(number: error.errnoCode).description))
            }
        }
        connection.cancelOpening = dialler.close
    }

    /// Stops listening. The result completes when all sockets are closed.
    func stop() -> EventLoopFuture<Void> {
        if let stopped { return stopped.futureResult }
        let promise = loop.makePromise(of: Void.self)
        stopped = promise
        listener?.close()
        if openCount == 0 { promise.succeed() }
        return promise.futureResult
    }

    private func open(_ socket: StreamSocket, peer: SocketAddress) -> OpeningChannel {
        // A link carries the messages of many players, and its silence counts as a failure.
        loop.poller.serveInEveryTurn(socket.descriptor)
        openCount += 1
        socket.onClose = {
            self.openCount -= 1
            if self.openCount == 0 { self.stopped?.succeed() }
        }
        return OpeningChannel(socket, peer: peer)
    }
}
