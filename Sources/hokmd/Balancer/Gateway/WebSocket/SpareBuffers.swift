internal import NIOCore

/// Lends buffers to the connections of one event loop, for the frames of one turn. A buffer of the connection's own
/// would have left the processor's caches since its last message.
struct SpareBuffers {
    private var buffers: [ByteBuffer] = []

    /// A busy turn writes to so many connections.
    private static let countMax = 512
    /// The frames of a move or a deal fit.
    private static let bytesMax = 2 << 10

    mutating func take() -> ByteBuffer { buffers.popLast() ?? ByteBuffer() }

    mutating func giveBack(_ buffer: consuming ByteBuffer) {
        guard buffers.count < Self.countMax, buffer.capacity <= Self.bytesMax else { return }
        buffer.moveWriterIndex(to: 0)
        buffers.append(buffer)
    }
}
