public import NIOCore

/// Splits a byte stream into frames.
///
/// It keeps only an incomplete frame, which `releaseInput` copies. After `releaseInput`, the buffers that were
/// passed to `feed` can be reused.
public struct FrameReader: Sendable {
    public struct TooLong: Error, Equatable {
        public var bytes: Int
    }

    private let payloadBytesMax: Int
    private var bytes = ByteBuffer()
    private var isOwn = false

    public init(payloadBytesMax: Int) {
        precondition(
            payloadBytesMax <= LinkLimits.frameBytesCeiling,
            "the frame limit must not exceed 16 MiB")
        self.payloadBytesMax = payloadBytesMax
    }

    public mutating func feed(_ more: ByteBuffer) {
        if bytes.readableBytes == 0 {
            bytes = more
            isOwn = false
        } else {
            releaseInput()
            bytes.writeImmutableBuffer(more)
        }
    }

    /// Returns the next complete frame. The payload is valid until the next `feed`, so copy it to
    /// keep it.
    public mutating func next() throws(TooLong) -> (FrameType, ByteBuffer)? {
        let start = bytes.readerIndex
        guard
            let length = bytes.getInteger(at: start, endianness: .little, as: UInt32.self),
            let type = bytes.getInteger(at: start + 4, as: UInt8.self)
        else { return nil }
        guard length <= payloadBytesMax else { throw TooLong(bytes: Int(length)) }
        let end = LinkFrame.headerBytes + Int(length)
        guard bytes.readableBytes >= end,
            let payload = bytes.getSlice(at: start + LinkFrame.headerBytes, length: Int(length))
        else { return nil }
        bytes.moveReaderIndex(forwardBy: end)
        return (FrameType(rawValue: type), payload)
    }

    /// Releases the buffer that was passed to `feed`.
    public mutating func releaseInput() {
        if bytes.readableBytes == 0 {
            bytes = ByteBuffer()
            isOwn = false
        } else if isOwn {
            bytes.discardReadBytes()
        } else {
            var own = ByteBuffer()
            own.writeImmutableBuffer(bytes)
            bytes = own
            isOwn = true
        }
    }

    /// The number of buffered bytes of an incomplete frame.
    public var partialBytes: Int { bytes.readableBytes }
}
