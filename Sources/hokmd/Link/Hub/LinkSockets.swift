internal import Core
internal import Glibc
internal import Gossip
internal import NIOCore
internal import NIOPosix

/// Opens the TCP sockets of a hub, and counts them so that the hub can wait until all are closed.
final class LinkSockets {
    /// Adds the handlers to a new channel.
    typealias Initializer = (any Channel) throws -> Void

    private let eventLoop: any EventLoop
    private var listener: (any Channel)?
    private var openCount = 0
    private var stopped: EventLoopPromise<Void>?

    /// Links are few and receive data in bursts, so each has a larger buffer than a player's
    /// connection.
    private static let receiveBuffer = FixedSizeRecvByteBufferAllocator(capacity: 16 << 10)

    init(eventLoop: any EventLoop) { self.eventLoop = eventLoop }

    func listen(on address: Address, initializer: @escaping Initializer) -> EventLoopFuture<Address>
    {
        precondition(listener == nil, "the hub is already listening")
        let bound = NIOLoopBound((sockets: self, initializer: initializer), eventLoop: eventLoop)
        let socket: BoundSocket
        do {
            let requested = try SocketAddress(ipAddress: address.host, port: Int(address.port))
            socket = try BoundSocket(requested)
        } catch { return eventLoop.makeFailedFuture(error) }
        return ServerBootstrap(group: eventLoop)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.recvAllocator, value: Self.receiveBuffer)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try bound.value.sockets.open(channel, bound.value.initializer)
                }
            }
            .listen(on: socket)
            .map { channel in
                bound.value.sockets.listener = channel
                guard let local = channel.localAddress, let host = local.ipAddress,
                    let port = local.port,
                    let actual = Address(host: host, port: UInt16(clamping: port))
                else { return address }
                return actual
            }
    }

    func connect(
        to address: Address, timeout: TimeAmount, initializer: @escaping Initializer,
        onFailure: @escaping (LinkEnding) -> Void
    ) {
        guard let target = try? SocketAddress(ipAddress: address.host, port: Int(address.port))
        else { return onFailure(.unreachable("no such address")) }
        let bound = NIOLoopBound((sockets: self, initializer: initializer), eventLoop: eventLoop)
        ClientBootstrap(group: eventLoop)
            .connectTimeout(timeout)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.recvAllocator, value: Self.receiveBuffer)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try bound.value.sockets.open(channel, bound.value.initializer)
                }
            }
            .connect(to: target)
            .assumeIsolated()
            .whenFailure { onFailure(Self.ending($0)) }
    }

    /// Stops listening. The result completes when all sockets are closed.
    func stop() -> EventLoopFuture<Void> {
        if let stopped { return stopped.futureResult }
        let promise = eventLoop.makePromise(of: Void.self)
        stopped = promise
        listener?.close(promise: nil)
        if openCount == 0 { promise.succeed() }
        return promise.futureResult
    }

    private func open(_ channel: any Channel, _ initializer: Initializer) throws {
        try initializer(channel)
        openCount += 1
        channel.closeFuture.assumeIsolated().whenComplete { _ in
            self.openCount -= 1
            if self.openCount == 0 { self.stopped?.succeed() }
        }
    }

    private static func ending(_ error: any Error) -> LinkEnding {
        switch error {
        case let error as TLSError: .tls(error)
        case let error as IOError:
            .unreachable(String(cString: strerror(error.errnoCode)).lowercased())
        case ChannelError.connectTimeout: .unreachable("no answer")
        default: .unreachable("\(error)")
        }
    }
}
