package import Core

extension [RetiredKey] {
    /// The greatest number of entries in a message: the removed keys that a member stores, and the
    /// accepted keys besides its primary.
    private static let countMax = Keyring.retiredMax + Keyring.keysMax

    package func encode() -> [UInt8] {
        var writer = WireWriter(reserving: 1 + count * (13 + Key.bytesCount))
        writer.count(count)
        for key in self {
            writer.fixed(key.id)
            writer.fixed(key.expires)
            writer.byte(key.isRevoked ? 1 : 0)
            if let seatKey = key.seatKey { writer.raw(seatKey.bytes) }
        }
        return writer.bytes
    }

    package init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        self = []
        for _ in 0..<(try reader.count(max: Self.countMax)) {
            let id: UInt32 = try reader.fixed()
            let expires: UInt64 = try reader.fixed()
            switch try reader.byte() {
            case 0:
                guard let seatKey = Key(bytes: try reader.take(Key.bytesCount)) else {
                    throw .badValue
                }
                append(RetiredKey(id: id, seatKey: seatKey, expires: expires))
            case 1:
                append(RetiredKey(id: id, seatKey: nil, expires: expires))
            default:
                throw .badValue
            }
        }
        try reader.finish()
    }
}
