/// Splits a byte stream into frames. It copies only the bytes of a frame that is incomplete.
public struct FrameReader: Sendable {
    public struct TooLong: Error, Equatable {
        public var bytes: Int
    }

    private let payloadBytesMax: Int
    private(set) var partial: [UInt8] = []

    public init(payloadBytesMax: Int) {
        precondition(
            payloadBytesMax <= LinkLimits.frameBytesCeiling,
            "the frame limit must not exceed 16 MiB")
        self.payloadBytesMax = payloadBytesMax
    }

    /// Calls `handle` with the type and the payload of each frame that these bytes complete.
    public mutating func read(
        _ bytes: UnsafeRawBufferPointer, _ handle: (FrameType, RawSpan) -> Void
    ) throws(TooLong) {
        guard !partial.isEmpty else {
            let used = try split(bytes.bytes, handle)
            if used < bytes.count { partial += UnsafeRawBufferPointer(rebasing: bytes[used...]) }
            return
        }
        partial += bytes
        let joined = partial
        let used = try split(joined.span.bytes, handle)
        if used > 0 { partial = Array(joined[used...]) }
    }

    /// - Returns: the size of the complete frames.
    private func split(
        _ bytes: RawSpan, _ handle: (FrameType, RawSpan) -> Void
    ) throws(TooLong) -> Int {
        var start = 0
        while bytes.byteCount - start >= LinkFrame.headerBytes {
            let length = Int(
                bytes.unsafeLoadUnaligned(fromByteOffset: start, as: UInt32.self).littleEndian)
            guard length <= payloadBytesMax else { throw TooLong(bytes: length) }
            let end = start + LinkFrame.headerBytes + length
            guard end <= bytes.byteCount else { break }
            let type = bytes.unsafeLoad(fromByteOffset: start + 4, as: UInt8.self)
            handle(FrameType(rawValue: type), bytes.extracting(end - length..<end))
            start = end
        }
        return start
    }
}
