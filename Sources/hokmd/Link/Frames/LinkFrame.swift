public import NIOCore

/// The type of a link's frame. Values below `firstFree` are reserved for the link protocol itself.
public struct FrameType: RawRepresentable, Hashable, Sendable {
    public let rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    static let hello = FrameType(rawValue: 0)
    static let ping = FrameType(rawValue: 1)
    static let pong = FrameType(rawValue: 2)
    static let goodbye = FrameType(rawValue: 3)
    public static let firstFree = FrameType(rawValue: 16)

    public var isFree: Bool { rawValue >= FrameType.firstFree.rawValue }
}

/// The encoding of a frame on a link:
///
/// length of the payload, 4 bytes, little-endian | type, 1 byte | payload
public enum LinkFrame {
    public static let headerBytes = 5

    static func append(_ type: FrameType, _ payload: RawSpan, to buffer: inout ByteBuffer) {
        appendHeader(type, payloadBytes: payload.byteCount, to: &buffer)
        payload.withUnsafeBytes { _ = buffer.writeBytes($0) }
    }

    static func append(_ type: FrameType, _ payload: ByteBuffer, to buffer: inout ByteBuffer) {
        appendHeader(type, payloadBytes: payload.readableBytes, to: &buffer)
        buffer.writeImmutableBuffer(payload)
    }

    private static func appendHeader(
        _ type: FrameType, payloadBytes: Int, to buffer: inout ByteBuffer
    ) {
        buffer.writeInteger(UInt32(payloadBytes), endianness: .little)
        buffer.writeInteger(type.rawValue)
    }
}

/// Splits a byte stream into frames.
///
/// It keeps only an incomplete frame, which `settle` copies. After `settle`, the buffers that were
/// passed to `feed` can be reused.
public struct FrameReader: Sendable {
    public struct TooLong: Error, Equatable {
        public var bytes: Int
    }

    private let payloadBytesMax: Int
    private var bytes = ByteBuffer()
    private var isOwn = false

    public init(payloadBytesMax: Int) {
        precondition(payloadBytesMax <= LinkLimits.frameBytesCeiling, "a frame has at most 16 MiB")
        self.payloadBytesMax = payloadBytesMax
    }

    public mutating func feed(_ more: ByteBuffer) {
        if bytes.readableBytes == 0 {
            bytes = more
            isOwn = false
        } else {
            settle()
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
    public mutating func settle() {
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
