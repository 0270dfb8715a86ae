internal import Glibc
package import NIOCore

/// The user of a `StreamSocket`. It is never called from within its own `write` or `close`.
package protocol StreamReader: AnyObject {
    /// The bytes are valid only during the call.
    func received(_ bytes: UnsafeRawBufferPointer)
    /// The kernel has accepted bytes that had to wait.
    func unsentBytesFell()
    /// The last call. There is no error if either side closed the connection in order.
    func closed(_ error: (any Error)?)
}

/// A TCP connection on a `SocketLoop`, with TLS after its handshake. Used on that loop only.
package final class StreamSocket: DescriptorOwner {
    private enum State {
        case open
        /// When all bytes are sent, the sending side ends or the socket closes.
        case ending(closes: Bool)
        case closed
    }

    package let loop: SocketLoop
    /// Kept alive until the socket has closed.
    package var reader: (any StreamReader)?
    /// Called after the reader's `closed`.
    package var onClose: (() -> Void)?
    /// The size of one read, and so what the reader gets in one turn of the loop.
    package var readBytesMax = SocketBuffers.bytesMax
    /// While this is `false`, the reader gets only what precedes the end of the connection.
    package var isReading = true {
        didSet { if isReading != oldValue { updateInterest() } }
    }

    package let descriptor: CInt
    var tls: StreamTLS?
    private var state = State.open
    /// What the kernel has not accepted yet, as it goes on the wire; never empty.
    private var unsent: ByteBuffer?

    /// Takes the descriptor, which must not block. It is closed if this throws.
    package init(_ descriptor: CInt, on loop: SocketLoop) throws(IOError) {
        self.descriptor = descriptor
        self.loop = loop
        do {
            try loop.poller.add(descriptor, for: interest, owner: self, takesTurns: true)
        } catch {
            Glibc.close(descriptor)
            throw error
        }
    }

    package var unsentBytes: Int { unsent?.readableBytes ?? 0 }

    package var isClosed: Bool {
        if case .closed = state { true } else { false }
    }

    private var interest: Readiness {
        [.ended, isReading ? .readable : [], unsent == nil ? [] : .writable]
    }

    private func updateInterest() {
        if !isClosed { loop.poller.change(descriptor, to: interest) }
    }

    package func handle(_ readiness: Readiness) {
        if readiness.contains(.writable) { sendUnsent() }
        let wanted: Readiness = isReading ? [.ended, .readable] : .ended
        if !isClosed, !readiness.isDisjoint(with: wanted) { read() }
    }

    private func read() {
        let buffer = loop.buffers.received
        let size = min(readBytesMax, buffer.count)
        let count = recv(descriptor, buffer.baseAddress, size, 0)
        guard count > 0 else { return count == 0 ? close() : callFailed("read") }
        // A client's backlog delays only that client, and must not keep other players out.
        if count == size, loop.poller.isServedInEveryTurn(descriptor) { loop.recordBacklog() }
        loop.meter.countReceived(count)
        process(UnsafeRawBufferPointer(start: buffer.baseAddress, count: count))
    }

    /// Handles the bytes of one read.
    package func process(_ bytes: UnsafeRawBufferPointer) {
        if let tls {
            tls.decrypt(bytes, for: self)
        } else {
            reader?.received(bytes)
        }
    }

    private func callFailed(_ call: String) {
        let code = errno
        if code != EAGAIN, code != EINTR { end(IOError(errnoCode: code, reason: call)) }
    }
}

// MARK: - Writing

extension StreamSocket {
    /// Sends at once what the kernel accepts, and the rest later. The caller limits `unsentBytes`.
    package func write(_ buffer: ByteBuffer) {
        guard case .open = state else { return }
        buffer.withUnsafeReadableBytes { bytes in
            if let tls { tls.encrypt(bytes, for: self) } else { transmit(bytes) }
        }
    }

    /// Ends the connection with ETIMEDOUT if the peer's machine acknowledges no sent bytes for this
    /// long (TCP_USER_TIMEOUT in tcp(7)).
    package func limitUnacknowledgedTime(to time: TimeAmount?) {
        guard !isClosed else { return }
        setTCPOption(TCP_USER_TIMEOUT, Int((time?.nanoseconds ?? 0) / 1_000_000), of: descriptor)
    }

    /// Sends bytes as they are.
    func transmit(_ bytes: UnsafeRawBufferPointer) {
        guard !bytes.isEmpty, !isClosed else { return }
        guard unsent == nil else {
            unsent?.writeBytes(bytes)
            return
        }
        let count = send(bytes)
        guard count < bytes.count, !isClosed else { return }
        unsent = ByteBuffer(bytes: UnsafeRawBufferPointer(rebasing: bytes[count...]))
        updateInterest()
    }

    private func send(_ bytes: UnsafeRawBufferPointer) -> Int {
        let count = Glibc.send(descriptor, bytes.baseAddress, bytes.count, CInt(MSG_NOSIGNAL))
        guard count >= 0 else {
            // The peer is gone. Reading reports that, after the bytes that it still sent.
            if errno == EPIPE || errno == ECONNRESET { return bytes.count }
            callFailed("write")
            return 0
        }
        loop.meter.countSent(count)
        return count
    }

    private func sendUnsent() {
        guard var rest = unsent.take() else { return }
        let count = rest.readWithUnsafeReadableBytes(send)
        guard !isClosed else { return }
        if rest.readableBytes > 0 {
            if rest.readerIndex > rest.readableBytes { rest.discardReadBytes() }
            unsent = consume rest
        } else {
            updateInterest()
            finishEnding()
        }
        if count > 0 { reader?.unsentBytesFell() }
    }
}

// MARK: - Closing

extension StreamSocket {
    /// Ends the sending side when all bytes are sent. Later writes are dropped.
    ///
    /// - Parameter closes: whether the socket closes then, instead of reading on.
    package func endOutput(closes: Bool = false) {
        guard case .open = state else { return }
        state = .ending(closes: closes)
        tls?.sendCloseNotify(for: self)
        if unsent == nil { finishEnding() }
    }

    private func finishEnding() {
        guard case .ending(let closes) = state else { return }
        if closes { end(nil) } else { shutdown(descriptor, CInt(SHUT_WR)) }
    }

    /// Closes at once. Unsent bytes are lost.
    package func close() {
        if case .open = state { tls?.sendCloseNotify(for: self) }
        end(nil)
    }

    func end(_ error: (any Error)?) {
        guard !isClosed else { return }
        state = .closed
        tls = nil
        unsent = nil
        loop.poller.remove(descriptor)
        Glibc.close(descriptor)
        loop.assumeIsolated().execute {
            self.reader.take()?.closed(error)
            self.onClose.take()?()
        }
    }
}
