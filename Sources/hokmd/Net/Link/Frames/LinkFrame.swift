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

/// The types of the frames that nodes exchange, apart from those that maintain the link.
extension FrameType {
    /// From a gateway's event loop to a server: a batch of `GatewayFrame`.
    public static let sessions = FrameType(rawValue: 16)
    /// From a server to a gateway's event loop: a batch of `RoomFrame`.
    public static let rooms = FrameType(rawValue: 17)
    /// Between servers: a batch of `PeerFrame`.
    public static let peers = FrameType(rawValue: 18)
    /// From a server to all nodes that are linked to it: a `NodeReport.Load`.
    public static let load = FrameType(rawValue: 19)
    /// From a balancer to a server, and from a server to the scalers: a node's `NodeReport`.
    public static let nodeReport = FrameType(rawValue: 20)
    /// From a scaler through servers to the other scalers: a `ScalerMessage`.
    public static let scaler = FrameType(rawValue: 21)
    /// From a scaler to a server: its `ServerWeight`.
    public static let weight = FrameType(rawValue: 22)
    /// Between any two nodes: a `QueryFrame`.
    static let query = FrameType(rawValue: 23)
    // Earlier releases have used 24 to 26.
    /// From the lobby's server to the others: a `LoadDigest`.
    public static let loads = FrameType(rawValue: 27)
    /// Between a server and a node with a disk: a batch of `StoreFrame`.
    public static let store = FrameType(rawValue: 28)
}
