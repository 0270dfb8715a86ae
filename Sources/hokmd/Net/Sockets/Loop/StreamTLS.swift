internal import Core
internal import NIOCore

/// Encrypts and decrypts for a `StreamSocket`, after the handshake.
struct StreamTLS {
    private let machine: TLSMachine
    private let loop: TLSLoop

    /// Continues the connection of a `TLSHandler`.
    init(_ machine: TLSMachine, loop: TLSLoop) {
        self.machine = machine
        self.loop = loop
    }

    /// Passes the plaintext of all complete records to the socket's reader.
    func decrypt(_ bytes: UnsafeRawBufferPointer, for socket: StreamSocket) {
        var plaintext = loop.takePlaintext()
        defer { loop.giveBackPlaintext(plaintext) }
        machine.lend(bytes) {
            while !socket.isClosed {
                plaintext.clear()
                let reading = machine.read(into: &plaintext)
                // An alert, or the answer to a KeyUpdate.
                sendOutput(on: socket)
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
    }

    /// Sends the bytes, in portions that keep the shared buffer small.
    func encrypt(_ bytes: UnsafeRawBufferPointer, for socket: StreamSocket) {
        let buffers = socket.loop.buffers
        var start = 0
        while start < bytes.count, !socket.isClosed {
            let end = min(bytes.count, start + SocketBuffers.bytesMax)
            buffers.ciphertext.moveWriterIndex(to: 0)
            swap(&machine.output, &buffers.ciphertext)
            let error = machine.write(UnsafeRawBufferPointer(rebasing: bytes[start..<end]))
            swap(&machine.output, &buffers.ciphertext)
            buffers.ciphertext.withUnsafeReadableBytes(socket.transmit)
            if let error { fail(socket, error) }
            start = end
        }
    }

    func sendCloseNotify(for socket: StreamSocket) {
        machine.shutDown()
        sendOutput(on: socket)
    }

    private func sendOutput(on socket: StreamSocket) {
        guard machine.output.readableBytes > 0 else { return }
        exchange(&machine.output, with: ByteBuffer()).withUnsafeReadableBytes(socket.transmit)
    }

    private func fail(_ socket: StreamSocket, _ error: TLSError) {
        loop.counters.broken += 1
        loop.report(error, peer: socket.isClosed ? nil : .peer(of: socket.descriptor))
        socket.end(error)
    }
}
