internal import Core
internal import NIOCore

/// Encrypts and decrypts for a `StreamSocket`, after the handshake.
final class StreamTLS {
    /// Exactly one of these two is set.
    private var records: RecordLayer?
    private let openSSL: TLSMachine?
    /// Received bytes that `records` has not handled; never empty.
    private var unread: ByteBuffer?
    /// Limits what `records` receives from a client. `openSSL` has its own.
    private var allowance: RecordAllowance?
    private let loop: TLSLoop

    /// Continues the connection of a `TLSHandler`.
    init(_ machine: TLSMachine, loop: TLSLoop) {
        records = machine.records
        openSSL = records == nil ? machine : nil
        allowance = machine.allowance
        self.loop = loop
        if records != nil, machine.input.readableBytes > 0 { unread = machine.input }
    }

    /// Passes the plaintext of all complete records to the socket's reader. Overwrites the bytes.
    func decrypt(_ bytes: UnsafeMutableRawBufferPointer, for socket: StreamSocket) {
        if let openSSL { return decrypt(bytes, with: openSSL, for: socket) }
        allowance?.countReceived(bytes: bytes.count)
        guard var joined = unread.take() else {
            let rest = openRecords(in: bytes, for: socket)
            if !rest.isEmpty { unread = ByteBuffer(bytes: UnsafeRawBufferPointer(rest)) }
            return
        }
        joined.writeBytes(UnsafeRawBufferPointer(bytes))
        joined.readWithUnsafeMutableReadableBytes {
            $0.count - openRecords(in: $0, for: socket).count
        }
        guard joined.readableBytes > 0 else { return }
        joined.discardReadBytes()
        unread = joined
    }

    /// - Returns: the start of the next record.
    private func openRecords(
        in bytes: UnsafeMutableRawBufferPointer, for socket: StreamSocket
    ) -> UnsafeMutableRawBufferPointer {
        var rest = bytes
        do throws(RecordAlert) {
            while !rest.isEmpty, !socket.isClosed, let record = try records?.open(&rest) {
                switch record {
                case .data(let plaintext):
                    allowance?.countData(bytes: plaintext.count)
                    socket.reader?.received(plaintext)
                case .nothing: allowance?.countControl()
                case .ended: socket.close()
                case .failed(let error): fail(socket, error)
                }
            }
        } catch {
            send(on: socket) { records?.end(with: error, output: &$0) }
            fail(socket, .connection(error.reason))
        }
        if !socket.isClosed, allowance?.settle(now: loop.now) == false {
            fail(socket, RecordAllowance.error)
        }
        return rest
    }

    private func decrypt(
        _ bytes: UnsafeMutableRawBufferPointer, with machine: TLSMachine, for socket: StreamSocket
    ) {
        machine.feed(ByteBuffer(bytes: UnsafeRawBufferPointer(bytes)))
        var plaintext = loop.takePlaintext()
        defer { loop.giveBackPlaintext(plaintext) }
        while !socket.isClosed {
            plaintext.clear()
            let reading = machine.read(into: &plaintext)
            // An alert, or the answer to a KeyUpdate.
            sendOutput(of: machine, on: socket)
            switch reading {
            case .read: plaintext.withUnsafeReadableBytes { socket.reader?.received($0) }
            case .wantsInput:
                guard machine.allowance?.settle(now: loop.now) == false else { return }
                fail(socket, RecordAllowance.error)
            case .ended: socket.close()
            case .failed(let error): fail(socket, error)
            }
        }
    }

    /// Sends the bytes, in portions that keep the shared buffer small.
    func encrypt(_ bytes: UnsafeRawBufferPointer, for socket: StreamSocket) {
        var start = 0
        while start < bytes.count, !socket.isClosed {
            let end = min(bytes.count, start + SocketBuffers.bytesMax)
            let portion = UnsafeRawBufferPointer(rebasing: bytes[start..<end])
            start = end
            if let openSSL {
                if let error = openSSL.write(portion) { fail(socket, error) }
                sendOutput(of: openSSL, on: socket)
                continue
            }
            send(on: socket) { output in
                do throws(RecordAlert) {
                    try records?.write(portion, output: &output)
                } catch { fail(socket, .connection(error.reason)) }
            }
        }
    }

    func sendCloseNotify(for socket: StreamSocket) {
        guard let openSSL else {
            return send(on: socket) { records?.end(with: .closeNotify, output: &$0) }
        }
        openSSL.shutDown()
        sendOutput(of: openSSL, on: socket)
    }

    private func send(on socket: StreamSocket, _ fill: (inout ByteBuffer) -> Void) {
        func send(_ buffer: inout ByteBuffer) {
            buffer.moveWriterIndex(to: 0)
            fill(&buffer)
            buffer.withUnsafeReadableBytes(socket.transmit)
        }
        send(&socket.loop.buffers.ciphertext)
    }

    private func sendOutput(of machine: TLSMachine, on socket: StreamSocket) {
        exchange(&machine.output, with: ByteBuffer()).withUnsafeReadableBytes(socket.transmit)
    }

    private func fail(_ socket: StreamSocket, _ error: TLSError) {
        loop.counters.broken += 1
        loop.report(error, peer: socket.isClosed ? nil : .peer(of: socket.descriptor))
        socket.end(error)
    }

    // MARK: Passing the connection to another process

    var unreadBytes: [UInt8] { unread.map { Array(buffer: $0) } ?? [] }

    /// Returns `nil` if OpenSSL holds the state, or if no record may follow.
    func exportRecords() -> [UInt8]? { records?.encode() }

    init(records bytes: [UInt8], unread: [UInt8], loop: TLSLoop) throws(WireError) {
        records = try RecordLayer(decoding: bytes.span.bytes, cipher: loop.cipher ?? RecordCipher())
        openSSL = nil
        allowance = RecordAllowance(debtBytesMax: loop.limits.recordDebtBytesMax)
        self.unread = unread.isEmpty ? nil : ByteBuffer(bytes: unread)
        self.loop = loop
    }
}
