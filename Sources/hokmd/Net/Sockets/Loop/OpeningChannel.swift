package import NIOCore

/// A NIO channel over a `StreamSocket`, for the handlers that open a connection: the PROXY header,
/// the TLS handshake and HTTP. After `detach`, messages pass no pipeline. Used on its loop only.
package final class OpeningChannel: Channel, @unchecked Sendable {
    // `@unchecked` is safe: the channel is never passed to another thread.
    package let socket: StreamSocket
    package let remoteAddress: SocketAddress?
    package private(set) lazy var pipeline = ChannelPipeline(channel: self)
    package private(set) var isActive = true
    package private(set) var isWritable = true

    /// Set by the handler when it is added.
    var tlsHandler: TLSHandler?

    private let closePromise: EventLoopPromise<Void>
    private let unsentBytesMax: Int
    private var isReadRequested = true
    /// Received bytes that no handler took.
    private var leftovers: ByteBuffer?

    /// - Parameter unsentBytesMax: with more unsent bytes the channel is not writable.
    package init(_ socket: StreamSocket, peer: SocketAddress, unsentBytesMax: Int = .max) {
        self.socket = socket
        self.unsentBytesMax = unsentBytesMax
        remoteAddress = peer
        closePromise = socket.loop.makePromise()
        socket.reader = self
    }

    /// Ends the channel and leaves its socket open, with the TLS of its `TLSHandler`. Does nothing
    /// if the channel has closed.
    ///
    /// - Parameter attach: must set the socket's reader, which then gets what no handler took.
    package func detach(_ attach: (StreamSocket) -> Void) {
        guard isActive else { return }
        socket.tls = tlsHandler?.detach()
        dismantle()
        socket.isReading = true
        attach(socket)
        leftovers.take()?.withUnsafeReadableBytes { socket.reader?.received($0) }
        socket.tls?.decrypt(UnsafeRawBufferPointer(start: nil, count: 0), for: socket)
    }

    private func dismantle() {
        isActive = false
        tlsHandler = nil
        // Handlers may still be running.
        eventLoop.execute {
            self.removeHandlers(pipeline: self.pipeline)
            self.closePromise.succeed()
        }
    }

    private func updateWritability() {
        guard isActive, isWritable != (socket.unsentBytes <= unsentBytesMax) else { return }
        isWritable.toggle()
        pipeline.syncOperations.fireChannelWritabilityChanged()
    }
}

extension OpeningChannel: StreamReader {
    package func received(_ bytes: UnsafeRawBufferPointer) {
        isReadRequested = false
        pipeline.syncOperations.fireChannelRead(NIOAny(ByteBuffer(bytes: bytes)))
        if isActive { pipeline.syncOperations.fireChannelReadComplete() }
        // A handler pauses the reading by holding this request back.
        if isActive, !isReadRequested { pipeline.syncOperations.read() }
        if isActive { socket.isReading = isReadRequested }
    }

    package func unsentBytesFell() { updateWritability() }

    package func closed(_ error: (any Error)?) {
        if isActive, let error { pipeline.syncOperations.fireErrorCaught(error) }
        guard isActive else { return }
        dismantle()
        pipeline.syncOperations.fireChannelInactive()
    }
}

extension OpeningChannel: ChannelCore {
    /// Writes at once: the handlers flush after each write anyway.
    package func write0(_ data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard isActive else { return promise?.fail(ChannelError.ioOnClosedChannel) ?? () }
        socket.write(unwrapData(data))
        promise?.succeed()
        updateWritability()
    }

    package func flush0() {}

    package func read0() {
        isReadRequested = true
        if isActive { socket.isReading = true }
    }

    package func close0(error: any Error, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        defer { promise?.succeed() }
        guard isActive else { return }
        guard mode != .output else { return socket.endOutput() }
        socket.close()
        closed(nil)
    }

    package func channelRead0(_ data: NIOAny) {
        if var bytes = tryUnwrapData(data, as: ByteBuffer.self) {
            leftovers.setOrWriteBuffer(&bytes)
        }
    }

    package func errorCaught0(error: any Error) {}
}

// MARK: - The rest of NIO's protocols

extension OpeningChannel {
    package var eventLoop: any EventLoop { socket.loop }
    package var allocator: ByteBufferAllocator { ByteBufferAllocator() }
    package var closeFuture: EventLoopFuture<Void> { closePromise.futureResult }
    package var localAddress: SocketAddress? { nil }
    package var parent: (any Channel)? { nil }
    // swift-format-ignore: NoLeadingUnderscores
    package var _channelCore: any ChannelCore { self }

    private var unsupported: ChannelError { .operationUnsupported }

    package func localAddress0() throws -> SocketAddress { throw unsupported }

    package func remoteAddress0() throws -> SocketAddress { try remoteAddress ?? localAddress0() }

    package func setOption<Option: ChannelOption>(
        _ option: Option, value: Option.Value
    ) -> EventLoopFuture<Void> {
        eventLoop.makeFailedFuture(unsupported)
    }

    package func getOption<Option: ChannelOption>(_ option: Option) -> EventLoopFuture<Option.Value>
    {
        eventLoop.makeFailedFuture(unsupported)
    }

    package func register0(promise: EventLoopPromise<Void>?) { promise?.fail(unsupported) }

    package func bind0(to: SocketAddress, promise: EventLoopPromise<Void>?) {
        promise?.fail(unsupported)
    }

    package func connect0(to: SocketAddress, promise: EventLoopPromise<Void>?) {
        promise?.fail(unsupported)
    }

    package func triggerUserOutboundEvent0(_ event: Any, promise: EventLoopPromise<Void>?) {
        promise?.fail(unsupported)
    }
}
