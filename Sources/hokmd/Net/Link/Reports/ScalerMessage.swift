public import Core

/// A message from one scaler to the others. Servers forward it, and only scalers read its content.
public struct ScalerMessage: Equatable, Sendable {
    public var scaler: NodeID
    public var bytes: [UInt8]

    public init(scaler: NodeID, bytes: [UInt8]) {
        self.scaler = scaler
        self.bytes = bytes
    }

    /// The size of the content in bytes. Together with the other fields it must fit into one frame
    /// of a link.
    public static let bytesMax = (1 << 20) - 64

    public func encode() -> [UInt8] {
        var writer = WireWriter(reserving: bytes.count + 16)
        writer.fixed(scaler.rawValue)
        writer.bytes(bytes)
        return writer.bytes
    }

    public init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        self.init(
            scaler: NodeID(rawValue: try reader.fixed()),
            bytes: try reader.bytes(max: Self.bytesMax))
    }
}
