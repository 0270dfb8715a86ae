/// Computes a hash of the public part of an event frame. It leaves out the cards that only one seat
/// may see, and the remaining time. The hash is FNV-1a (Fowler, Noll, Vo) over the other bytes.
enum EventDigest {
    private static let privateEvents = ["cards", "burned", "offer"].map {
        Array(#",{"type":"\#($0)""#.utf8)
    }
    /// The end of `deadline_ms` and of `starts_ms`.
    private static let deadline = Array(#"_ms":"#.utf8)
    private static let end = [UInt8(ascii: ","), UInt8(ascii: "}"), UInt8(ascii: "]")]

    static func of(_ message: [UInt8]) -> UInt64 {
        // Copied here, so that the static properties are not accessed for each byte.
        let privateEvents = Self.privateEvents
        let deadline = Self.deadline
        return message.withUnsafeBufferPointer { bytes in
            var hash: UInt64 = 0xCBF2_9CE4_8422_2325
            var index = 0
            while index < bytes.count {
                let byte = bytes[index]
                if byte == UInt8(ascii: ","),
                    privateEvents.contains(where: { has($0, in: bytes, at: index) })
                {
                    // A list of cards contains no brace.
                    while index < bytes.count, bytes[index] != UInt8(ascii: "}") { index += 1 }
                    index += 1
                    continue
                }
                hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3
                if byte == UInt8(ascii: "_"), has(deadline, in: bytes, at: index) {
                    index += deadline.count
                    while index < bytes.count, !end.contains(bytes[index]) { index += 1 }
                    continue
                }
                index += 1
            }
            return hash
        }
    }

    private static func has(
        _ pattern: [UInt8], in bytes: UnsafeBufferPointer<UInt8>, at start: Int
    ) -> Bool {
        guard bytes.count - start >= pattern.count else { return false }
        for index in pattern.indices where bytes[start + index] != pattern[index] { return false }
        return true
    }

    static func contains(_ pattern: [UInt8], in message: [UInt8]) -> Bool {
        message.withUnsafeBufferPointer { bytes in
            bytes.indices.contains { bytes[$0] == pattern[0] && has(pattern, in: bytes, at: $0) }
        }
    }

    static func contains(_ pattern: StaticString, in message: [UInt8]) -> Bool {
        message.withUnsafeBufferPointer { bytes in
            let first = pattern.utf8Start.pointee
            guard bytes.count >= pattern.utf8CodeUnitCount else { return false }
            for start in 0...(bytes.count - pattern.utf8CodeUnitCount)
            where bytes[start] == first {
                var length = 1
                while length < pattern.utf8CodeUnitCount,
                    bytes[start + length] == pattern.utf8Start[length]
                {
                    length += 1
                }
                if length == pattern.utf8CodeUnitCount { return true }
            }
            return false
        }
    }
}
