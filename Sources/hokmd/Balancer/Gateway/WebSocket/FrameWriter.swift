public import NIOCore

/// Appends a server's frames to a buffer, so that several of them go out in one write. A server's
/// frames are neither masked nor, here, fragmented (RFC 6455 section 5.1).
public enum FrameWriter {
    /// The length of the header before a payload of this length.
    public static func headerBytes(payloadBytes: Int) -> Int {
        switch payloadBytes {
        case 0...125: 2
        case 126...65_535: 4
        default: 10
        }
    }

    public static func append(_ opcode: Opcode, _ payload: RawSpan, to buffer: inout ByteBuffer) {
        let length = payload.byteCount
        let header = headerBytes(payloadBytes: length)
        buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: header + length) { target in
            target[0] = 0x80 | opcode.rawValue
            switch header {
            case 2:
                target[1] = UInt8(length)
            case 4:
                target[1] = 126
                target.storeBytes(of: UInt16(length).bigEndian, toByteOffset: 2, as: UInt16.self)
            default:
                target[1] = 127
                target.storeBytes(of: UInt64(length).bigEndian, toByteOffset: 2, as: UInt64.self)
            }
            payload.withUnsafeBytes { bytes in
                guard let source = bytes.baseAddress, let base = target.baseAddress else { return }
                base.advanced(by: header).copyMemory(from: source, byteCount: length)
            }
            return header + length
        }
    }

    /// Appends a Close frame, which is empty if there is no code. The reason is cut to the length
    /// that fits into a control frame.
    public static func appendClose(
        _ code: WebSocketCloseCode?, reason: StaticString = "", to buffer: inout ByteBuffer
    ) {
        guard let code else {
            buffer.writeInteger(UInt16(0x8800))
            return
        }
        let reasonBytes = min(reason.utf8CodeUnitCount, 123)
        buffer.writeInteger(UInt8(0x80) | Opcode.close.rawValue)
        buffer.writeInteger(UInt8(2 + reasonBytes))
        buffer.writeInteger(code.rawValue)
        buffer.writeBytes(UnsafeBufferPointer(start: reason.utf8Start, count: reasonBytes))
    }
}
