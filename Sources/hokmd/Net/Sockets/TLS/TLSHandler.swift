public import NIOCore

/// The NIO handler for TLS: plaintext towards the application, ciphertext towards the network.
///
/// It sends `TLSHandshakeDone` as a user event before any data, and a `TLSError` as the channel's
/// error before it closes the channel.
///
/// Writes are encrypted at the next flush, together in as few records as possible. Data that is
/// written during the handshake waits for its end.
public final class TLSHandler: ChannelDuplexHandler {
    public typealias InboundIn = ByteBuffer
    public typealias InboundOut = ByteBuffer
    public typealias OutboundIn = ByteBuffer
    public typealias OutboundOut = ByteBuffer

    private enum State: Equatable {
        case idle
        case handshaking(number: UInt64)
        case open
        /// The connection has failed or was closed. Nothing more is forwarded.
        case closed
    }

    private let machine: TLSMachine
    private let loop: TLSLoop
    private let keepsHalfClosed: Bool
    private var state = State.idle
    private var context: ChannelHandlerContext?

    private var isHandshakeWaiting = false
    private var handshakeBytes = 0
    /// Whether the peer's close_notify or the end of its transport was reported.
    private var isInputEnded = false
    private var isOutputEnded = false
    /// Whether the next handler has asked for data and received none since.
    private var owesRead = false
    /// Whether a read request was held back because received data was still waiting. The next
    /// handler does not repeat its request, so this handler must.
    private var withholdsRead = false

    private var writes: [ByteBuffer] = []
    private var promises: [EventLoopPromise<Void>] = []
    private var queuedBytes = 0
    private var wantsFlush = false
    /// Whether the channel still holds unsent data. Its buffer must then not be the shared one.
    private var isBehind = false

    /// - Parameters:
    ///   - keepsHalfClosed: whether the peer's close_notify is reported as
    ///     `ChannelEvent.inputClosed`, so that writing can continue. Otherwise it closes the
    ///     channel.
    ///   - serverName: for clients, the name or address that the server's certificate must be valid
    ///     for.
    public init(
        _ context: TLSContext, loop: TLSLoop, keepsHalfClosed: Bool = false,
        serverName: String? = nil
    ) throws(TLSError) {
        machine = try TLSMachine(context, serverName: serverName)
        self.loop = loop
        self.keepsHalfClosed = keepsHalfClosed
    }
}

// MARK: - Opening and closing

extension TLSHandler {
    public func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        (context.channel as? OpeningChannel)?.tlsHandler = self
        if context.channel.isActive { start() }
    }

    public func handlerRemoved(context: ChannelHandlerContext) {
        markClosed()
        self.context = nil
    }

    public func channelActive(context: ChannelHandlerContext) {
        context.fireChannelActive()
        start()
    }

    public func channelInactive(context: ChannelHandlerContext) {
        if state != .closed { endInput(context) }
        markClosed()
        context.fireChannelInactive()
    }

    private func start() {
        guard state == .idle else { return }
        state = .handshaking(number: loop.begin(self))
        stepHandshake()
    }

    /// Removes the connection from the loop's handshakes and drops its unsent data.
    private func markClosed() {
        if case .handshaking(let number) = state { loop.end(number) }
        state = .closed
        dropWrites()
    }

    /// Reports an error and closes the channel, after sending OpenSSL's alert if there is one.
    private func fail(_ error: TLSError) {
        guard let context, state != .closed else { return }
        if state == .open {
            loop.counters.broken += 1
        } else {
            loop.handshakeFailed(error)
        }
        loop.report(error, peer: context.remoteAddress)
        markClosed()
        sendOutput(context)
        context.flush()
        context.fireErrorCaught(error)
        context.close(mode: .all, promise: nil)
    }

    /// Gives up an open connection, whose socket encrypts and decrypts by itself from now on.
    func detach() -> StreamTLS {
        precondition(state == .open, "only an open connection can be detached")
        markClosed()
        return StreamTLS(machine, loop: loop)
    }

    /// Called by the TLS loop after it has removed this handshake.
    func abort(_ error: TLSError) {
        fail(error)
    }
}

// MARK: - Handshake

extension TLSHandler {
    private func stepHandshake() {
        guard case .handshaking(let number) = state, !isHandshakeWaiting else { return }
        isHandshakeWaiting = true
        loop.step(number) { resumeHandshake() }
    }

    /// Called by the TLS loop when the budget allows the next step of the handshake.
    func resumeHandshake() {
        isHandshakeWaiting = false
        guard let context, case .handshaking(let number) = state else { return }
        let step = machine.handshake()
        guard case .done(let done) = step else {
            if case .failed(let error) = step { return fail(error) }
            // The limit is checked only after the step, because the received bytes may include the
            // first messages after the handshake.
            guard handshakeBytes <= loop.limits.handshakeBytesMax else {
                return fail(.handshakeTooLong)
            }
            sendOutput(context)
            context.flush()
            if owesRead { context.read() }
            return
        }
        loop.end(number)
        loop.counters.handshakes += 1
        if done.isResumed { loop.counters.resumed += 1 }
        state = .open
        machine.limitRecords(loop.limits)
        sendOutput(context)
        context.flush()
        // A failed write closes the channel before it returns.
        guard state == .open else { return }
        context.fireUserInboundEventTriggered(done)
        guard state == .open else { return }
        // The first messages may have arrived together with the end of the handshake.
        decrypt(context)
        if wantsFlush { flush(context: context) }
        context.fireChannelReadComplete()
        // The next handler may have received everything that it asked for, but the channel
        // continues to read only on request.
        if owesRead || withholdsRead { context.read() }
        withholdsRead = false
    }
}

// MARK: - Reading

extension TLSHandler {
    public func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = unwrapInboundIn(data)
        switch state {
        case .idle, .closed: return
        case .open:
            machine.feed(bytes)
            decrypt(context)
        case .handshaking:
            handshakeBytes += bytes.readableBytes
            machine.feed(bytes)
            stepHandshake()
        }
    }

    public func channelReadComplete(context: ChannelHandlerContext) {
        guard state == .open || state == .closed else {
            // This was a part of the handshake, which does not concern the next handler.
            if !isHandshakeWaiting { context.read() }
            return
        }
        context.fireChannelReadComplete()
        // Only a part of a record has arrived, and the next handler still waits for data.
        if state == .open, owesRead { context.read() }
    }

    public func read(context: ChannelHandlerContext) {
        owesRead = true
        // Received data still waits to be processed, so do not read more.
        withholdsRead = isHandshakeWaiting
        if !isHandshakeWaiting { context.read() }
    }

    /// Decrypts until OpenSSL needs more input. The amount is limited by the size of one read from
    /// the channel. Data that arrived before an end or an error is forwarded first.
    private func decrypt(_ context: ChannelHandlerContext) {
        guard state == .open, !isInputEnded else { return }
        var plaintext = loop.takePlaintext()
        defer { loop.giveBackPlaintext(plaintext) }
        while true {
            let reading = machine.read(into: &plaintext)
            if reading != .read || plaintext.writableBytes == 0, plaintext.readableBytes > 0 {
                owesRead = false
                context.fireChannelRead(wrapInboundOut(plaintext))
                plaintext.clear(minimumCapacity: TLSLoop.recordBytesMax)
            }
            guard state == .open else { return }
            switch reading {
            case .read: continue
            case .wantsInput:
                if machine.allowance?.settle(now: loop.now) == false {
                    return fail(RecordAllowance.error)
                }
                // OpenSSL may have produced an answer, for example to a KeyUpdate.
                if sendOutput(context) { context.flush() }
                return
            case .ended: return inputEnded(context)
            case .failed(let error): return fail(error)
            }
        }
    }

    private func inputEnded(_ context: ChannelHandlerContext) {
        isInputEnded = true
        if keepsHalfClosed, !isOutputEnded {
            context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        } else {
            close(context: context, mode: .all, promise: nil)
        }
    }

    public func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard let event = event as? ChannelEvent, event == .inputClosed else {
            return context.fireUserInboundEventTriggered(event)
        }
        endInput(context)
    }

    /// Handles the end of the peer's data, with or without close_notify.
    private func endInput(_ context: ChannelHandlerContext) {
        machine.endInput()
        switch state {
        case .open: decrypt(context)
        case .handshaking: resumeHandshake()
        case .idle, .closed: return
        }
    }
}

// MARK: - Writing

extension TLSHandler {
    public func write(
        context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?
    ) {
        guard state != .closed, !isOutputEnded else {
            promise?.fail(ChannelError.ioOnClosedChannel)
            return
        }
        let bytes = unwrapOutboundIn(data)
        queuedBytes += bytes.readableBytes
        writes.append(bytes)
        if let promise { promises.append(promise) }
        if state != .open, queuedBytes > loop.limits.queuedBytesMax { fail(.queueFull) }
    }

    public func flush(context: ChannelHandlerContext) {
        guard state == .open else {
            wantsFlush = true
            return
        }
        wantsFlush = false
        encrypt(context)
        context.flush()
    }

    public func close(
        context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?
    ) {
        switch mode {
        case .input: context.close(mode: .input, promise: promise)
        case .output where state == .open:
            endOutput(context, flushing: true)
            context.close(mode: .output, promise: promise)
        case .output, .all:
            endOutput(context, flushing: false)
            markClosed()
            context.close(mode: .all, promise: promise)
        }
    }

    /// Sends close_notify once.
    private func endOutput(_ context: ChannelHandlerContext, flushing: Bool) {
        guard state == .open, !isOutputEnded else { return }
        if flushing { encrypt(context) }
        guard state == .open else { return }
        isOutputEnded = true
        machine.shutDown()
        sendOutput(context)
        context.flush()
    }

    private func dropWrites() {
        let dropped = promises
        writes.removeAll()
        promises.removeAll()
        queuedBytes = 0
        for promise in dropped { promise.fail(ChannelError.ioOnClosedChannel) }
    }

    @discardableResult
    private func sendOutput(_ context: ChannelHandlerContext) -> Bool {
        guard machine.output.readableBytes > 0 else { return false }
        let output = machine.output
        machine.output = ByteBuffer()
        context.write(wrapOutboundOut(output), promise: nil)
        return true
    }

    /// Encrypts all waiting data and writes it to the channel.
    private func encrypt(_ context: ChannelHandlerContext) {
        guard !writes.isEmpty else { return }
        let isShared = !isBehind
        if isShared { machine.output = loop.takeCiphertext() }
        let error = encryptWrites()
        writes.removeAll(keepingCapacity: writes.count == 1)
        queuedBytes = 0
        if let error { return fail(error) }
        let output = machine.output
        machine.output = ByteBuffer()
        context.writeAndFlush(wrapOutboundOut(output), promise: takePromise(context))
        isBehind = loop.releaseCiphertext(output, isShared: isShared)
    }

    private func encryptWrites() -> TLSError? {
        if writes.count == 1 {
            return writes[0].withUnsafeReadableBytes { machine.write($0) }
        }
        var plaintext = loop.takePlaintext()
        defer { loop.giveBackPlaintext(plaintext) }
        for var bytes in writes {
            while bytes.readableBytes > 0 {
                let room = TLSLoop.recordBytesMax - plaintext.readableBytes
                guard var part = bytes.readSlice(length: min(room, bytes.readableBytes)) else {
                    break
                }
                plaintext.writeBuffer(&part)
                guard plaintext.readableBytes == TLSLoop.recordBytesMax else { continue }
                if let error = plaintext.withUnsafeReadableBytes({ machine.write($0) }) {
                    return error
                }
                plaintext.clear()
            }
        }
        return plaintext.withUnsafeReadableBytes { machine.write($0) }
    }

    /// Returns one promise that completes the promises of all encrypted writes.
    private func takePromise(_ context: ChannelHandlerContext) -> EventLoopPromise<Void>? {
        guard let first = promises.first else { return nil }
        let others = Array(promises.dropFirst())
        promises.removeAll(keepingCapacity: true)
        guard !others.isEmpty else { return first }
        let promise = context.eventLoop.makePromise(of: Void.self)
        promise.futureResult.cascade(to: first)
        for other in others { promise.futureResult.cascade(to: other) }
        return promise
    }
}
