internal import Core
internal import Glibc
internal import Logging
internal import NIOCore
internal import NIOPosix

/// The channels of gossip: the UDP socket, the TCP listener, and the streams in both directions.
final class GossipTransport {
    /// The number of datagrams that are read in one system call, and the buffer size for each. The
    /// size is greater than the longest packet, so that a longer datagram is recognised as too
    /// long.
    private static let datagramsPerRead = 16
    private static let datagramBytes = 1_280
    private static let reopenAfter = TimeAmount.seconds(1)

    let sockets: Sockets
    var guests: GuestStream.Handler?
    private(set) var refusedStreams: UInt64 = 0
    private var datagrams: (any Channel)?
    private var listener: (any Channel)?
    private var streams: [ObjectIdentifier: any Channel] = [:]
    private var streamsByHost: [Address: Int] = [:]

    init(sockets: Sockets) { self.sockets = sockets }

    // MARK: Opening and closing

    func openDatagrams(driver: GossipDriver) -> EventLoopFuture<Void> {
        let bound = NIOLoopBound(driver, eventLoop: driver.eventLoop)
        let buffer = FixedSizeRecvByteBufferAllocator(
            capacity: Self.datagramsPerRead * Self.datagramBytes)
        return DatagramBootstrap(group: driver.eventLoop)
            .channelOption(.datagramVectorReadMessageCount, value: Self.datagramsPerRead)
            .channelOption(.recvAllocator, value: buffer)
            .channelOption(.receivePacketInfo, value: true)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(DatagramHandler(bound.value))
                }
            }
            .withBoundSocket(sockets.datagrams.descriptor)
            .map { bound.value.transport.opened($0, isListener: false, driver: bound.value) }
    }

    func openListener(driver: GossipDriver) -> EventLoopFuture<Void> {
        let bound = NIOLoopBound(driver, eventLoop: driver.eventLoop)
        return ServerBootstrap(group: driver.eventLoop)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let source = try bound.value.transport.admit(channel)
                    try channel.pipeline.syncOperations.addHandler(
                        AnswerHandler(bound.value, source: source))
                }
            }
            .listen(on: sockets.streams, log: driver.log)
            .map { bound.value.transport.opened($0, isListener: true, driver: bound.value) }
    }

    private func opened(_ channel: any Channel, isListener: Bool, driver: GossipDriver) {
        if isListener { listener = channel } else { datagrams = channel }
        channel.closeFuture.assumeIsolated().whenComplete { _ in
            guard !driver.isClosed else { return }
            driver.log.error(
                "gossip socket lost", metadata: ["protocol": isListener ? "tcp" : "udp"])
            self.reopen(isListener: isListener, driver: driver)
        }
    }

    private func reopen(isListener: Bool, driver: GossipDriver) {
        driver.eventLoop.assumeIsolated().scheduleTask(in: Self.reopenAfter) {
            guard !driver.isClosed else { return }
            do throws(GossipError) {
                try isListener ? self.sockets.rebindStreams() : self.sockets.rebindDatagrams()
            } catch {
                driver.log.error("gossip socket", metadata: ["reason": "\(error)"])
                self.reopen(isListener: isListener, driver: driver)
                return
            }
            let opening =
                isListener ? self.openListener(driver: driver) : self.openDatagrams(driver: driver)
            opening.assumeIsolated().whenFailure { _ in
                self.reopen(isListener: isListener, driver: driver)
            }
        }
    }

    func close() {
        datagrams?.close(promise: nil)
        listener?.close(promise: nil)
        for channel in streams.values { channel.close(promise: nil) }
    }

    // MARK: Streams of other nodes

    /// A stream of another node was rejected because too many are open.
    struct TooManyStreams: Error {}

    private func admit(_ channel: any Channel) throws -> Address {
        guard let source = Address(channel.remoteAddress) else { throw TooManyStreams() }
        let host = source.with(port: 0)
        let count = streamsByHost[host] ?? 0
        guard streams.count < GossipLimits.streamsMax, count < GossipLimits.streamsPerHostMax else {
            countRefusedStream()
            throw TooManyStreams()
        }
        let key = ObjectIdentifier(channel)
        streams[key] = channel
        streamsByHost[host] = count + 1
        channel.closeFuture.assumeIsolated().whenComplete { _ in
            self.streams[key] = nil
            let left = (self.streamsByHost[host] ?? 1) - 1
            self.streamsByHost[host] = left > 0 ? left : nil
        }
        return source
    }

    func countRefusedStream() { refusedStreams += 1 }

    // MARK: Streams of this node

    /// Sends a packet on a stream of its own, and reports the answer later.
    func request(
        _ packet: [UInt8], to target: Address, timeout: Duration, driver: GossipDriver,
        _ report: @escaping (Result<[UInt8], any Error>) -> Void
    ) {
        let loop = driver.eventLoop.assumeIsolated()
        RequestHandler.send(
            packet, to: sockets.reaches(target) ? target.socketAddress : nil, on: driver.eventLoop,
            limit: driver.options.timeScale.amount(timeout), meter: sockets.meter
        ).assumeIsolated().whenComplete { result in loop.execute { report(result) } }
    }
}

/// Passes datagrams to the driver, and lets it answer once for each burst.
final class DatagramHandler: ChannelInboundHandler {
    typealias InboundIn = AddressedEnvelope<ByteBuffer>

    private let driver: GossipDriver

    init(_ driver: GossipDriver) {
        self.driver = driver
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let envelope = unwrapInboundIn(data)
        driver.transport.sockets.meter.countReceived(envelope.data.readableBytes)
        guard let source = Address(envelope.remoteAddress) else { return }
        let arrival = Address(envelope.metadata?.packetInfo?.destinationAddress)
        driver.transport.sockets.arrivals[source] = arrival
        driver.receive(envelope.data, from: source, at: arrival)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        driver.flush()
        driver.transport.sockets.arrivals.removeAll(keepingCapacity: true)
    }

    /// Errors here concern a packet that this node sent and that could not be delivered. The
    /// channel continues to read.
    func errorCaught(context: ChannelHandlerContext, error: any Error) {}
}
