internal import NIOCore

/// Assembles the single frame that a stream carries in each direction: the length in four bytes,
/// most significant first, then a sealed packet of at most `GossipLimits.frameBytesMax` bytes.
struct StreamFrame {
    /// The state of the frame after more bytes have arrived.
    enum Outcome: Equatable {
        case incomplete
        case complete
        /// The frame is too long, is not a packet of this protocol, or is followed by more data.
        case malformed
    }

    private static let prefixBytes = 4
    private(set) var bytes: [UInt8] = []
    private var length: Int?

    mutating func add(_ buffer: inout ByteBuffer) -> Outcome {
        bytes.append(contentsOf: buffer.readableBytesView)
        buffer.moveReaderIndex(forwardBy: buffer.readableBytes)
        if length == nil, bytes.count >= StreamFrame.prefixBytes {
            let announced = bytes.prefix(StreamFrame.prefixBytes).reduce(0) { $0 << 8 | Int($1) }
            guard announced >= PacketHeader.overheadBytes, announced <= GossipLimits.frameBytesMax
            else {
                return .malformed
            }
            bytes.removeFirst(StreamFrame.prefixBytes)
            length = announced
        }
        guard let length else { return .incomplete }
        // Check the first bytes early, so that a non-member can't make this node store a frame.
        if bytes.count >= 2, (bytes[0], bytes[1]) != PacketHeader.magic { return .malformed }
        guard bytes.count <= length else { return .malformed }
        return bytes.count == length ? .complete : .incomplete
    }

    static func write(_ packet: [UInt8], allocator: ByteBufferAllocator) -> ByteBuffer {
        var buffer = allocator.buffer(capacity: packet.count + prefixBytes)
        buffer.writeInteger(UInt32(packet.count))
        buffer.writeBytes(packet)
        return buffer
    }
}
