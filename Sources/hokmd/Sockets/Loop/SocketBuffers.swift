package import NIOCore

/// The buffers that all sockets of an event loop share, so that an idle socket needs none.
final class SocketBuffers {
    static let bytesMax = 64 << 10

    /// Takes one read. TLS records are decrypted in it.
    let received = UnsafeMutableRawBufferPointer.allocate(byteCount: bytesMax, alignment: 64)
    /// Takes the TLS records of one write.
    var ciphertext = ByteBuffer()

    deinit { received.deallocate() }
}

extension ByteBuffer {
    /// Empties a buffer that is only written to. Its memory is kept unless it exceeds `bytes`.
    package mutating func empty(keepingAtMost bytes: Int) {
        if capacity <= bytes { moveWriterIndex(to: 0) } else { self = ByteBuffer() }
    }
}
