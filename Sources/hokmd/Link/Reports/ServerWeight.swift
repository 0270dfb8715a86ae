public import Core

/// The weight that the scaler assigns to a server. A server receives new rooms in proportion to its
/// weight.
public enum ServerWeight {
    public static let max: UInt32 = 1_000

    public static func encode(_ weight: UInt32) -> [UInt8] {
        var writer = WireWriter(reserving: 4)
        writer.varint(UInt64(min(weight, Self.max)))
        return writer.bytes
    }

    public static func decode(_ bytes: RawSpan) throws(WireError) -> UInt32 {
        var reader = WireReader(bytes)
        return UInt32(try reader.count(max: Int(Self.max)))
    }
}
