/// Checks whether a byte stream is valid UTF-8 (RFC 3629: no overlong forms, no surrogates, nothing
/// above U+10FFFF). It reports an error at the first byte that cannot be valid.
struct UTF8Validator: Equatable {
    /// The number of continuation bytes that the current character still needs.
    private var needed = 0
    /// The valid range of the next continuation byte. It is narrower than 80…BF after E0, ED, F0
    /// and F4.
    private var lowest: UInt8 = 0x80
    private var highest: UInt8 = 0xBF

    /// Whether the bytes so far end with a complete character.
    var isComplete: Bool { needed == 0 }

    /// Checks the next bytes.
    ///
    /// - Returns: `false` if the text is invalid, whatever follows.
    mutating func accept(_ bytes: RawSpan) -> Bool {
        var index = 0
        while index < bytes.byteCount {
            if needed == 0 {
                index = Self.skipASCII(bytes, from: index)
                guard index < bytes.byteCount else { return true }
            }
            guard accept(bytes.unsafeLoad(fromByteOffset: index, as: UInt8.self)) else {
                return false
            }
            index += 1
        }
        return true
    }

    private static func skipASCII(_ bytes: RawSpan, from start: Int) -> Int {
        var index = start
        while index + 8 <= bytes.byteCount {
            let word = bytes.unsafeLoadUnaligned(fromByteOffset: index, as: UInt64.self)
            guard word & 0x8080_8080_8080_8080 == 0 else { break }
            index += 8
        }
        while index < bytes.byteCount,
            bytes.unsafeLoad(fromByteOffset: index, as: UInt8.self) < 0x80
        {
            index += 1
        }
        return index
    }

    private mutating func accept(_ byte: UInt8) -> Bool {
        if needed > 0 {
            guard byte >= lowest, byte <= highest else { return false }
            lowest = 0x80
            highest = 0xBF
            needed -= 1
            return true
        }
        switch byte {
        case 0x00...0x7F: return true
        case 0xC2...0xDF: needed = 1
        case 0xE0:
            needed = 2
            lowest = 0xA0
        case 0xED:
            needed = 2
            highest = 0x9F
        case 0xE1...0xEF: needed = 2
        case 0xF0:
            needed = 3
            lowest = 0x90
        case 0xF1...0xF3: needed = 3
        case 0xF4:
            needed = 3
            highest = 0x8F
        default: return false
        }
        return true
    }
}
