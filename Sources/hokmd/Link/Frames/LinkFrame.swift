internal import NIOCore

/// The type of a link's frame. Values below `firstFree` are reserved for the link protocol itself.
public struct FrameType: RawRepresentable, Hashable, Sendable {
    public let rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    static let hello = FrameType(rawValue: 0)
    static let ping = FrameType(rawValue: 1)
    static let pong = FrameType(rawValue: 2)
    static let close = FrameType(rawValue: 3)
    public static let firstFree = FrameType(rawValue: 16)

    public var isFree: Bool { rawValue >= FrameType.firstFree.rawValue }
}

/// The encoding of a frame on a link:
///
/// length of the payload, 4 bytes, little-endian | type, 1 byte | payload
public enum LinkFrame {
    public static let headerBytes = 5

    static func append(_ type: FrameType, _ payload: RawSpan, to buffer: inout ByteBuffer) {
        let length = headerBytes + payload.byteCount
        buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: length) { frame in
            frame.storeBytes(of: UInt32(payload.byteCount).littleEndian, as: UInt32.self)
            frame[4] = type.rawValue
            let rest = UnsafeMutableRawBufferPointer(rebasing: frame[headerBytes...])
            payload.withUnsafeBytes { rest.copyMemory(from: $0) }
            return length
        }
    }

    static func append(_ type: FrameType, _ payload: ByteBuffer, to buffer: inout ByteBuffer) {
        append(type, payload.readableBytesSpan, to: &buffer)
    }
}
