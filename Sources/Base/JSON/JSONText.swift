/// Decodes a JSON string byte by byte, without copying it.
///
/// `JSONGrammar` must have checked the string, since this relies on complete escapes and a closing
/// quote. Half a surrogate pair is returned as U+FFFD.
struct JSONText: ~Escapable {
    private let bytes: RawSpan
    /// The index of the next byte of the JSON text.
    private(set) var position: Int
    /// The remaining UTF-8 bytes of an escaped character, the next one lowest.
    private var pending: UInt32 = 0
    private var pendingCount = 0
    /// Whether the decoded part has half a surrogate pair.
    private(set) var hasLoneSurrogate = false

    /// - Parameter start: the index after the opening quote.
    @_lifetime(copy bytes)
    init(_ bytes: RawSpan, from start: Int) {
        self.bytes = bytes
        position = start
    }

    /// The next decoded byte; nil at the closing quote.
    @_lifetime(self: copy self)
    mutating func next() -> UInt8? {
        if pendingCount > 0 {
            pendingCount -= 1
            defer { pending >>= 8 }
            return UInt8(truncatingIfNeeded: pending)
        }
        let byte = bytes.byte(position)
        guard byte != UInt8(ascii: "\"") else { return nil }
        guard byte == UInt8(ascii: "\\") else {
            position += 1
            return byte
        }
        return unescape()
    }

    @_lifetime(self: copy self)
    private mutating func unescape() -> UInt8 {
        let letter = bytes.byte(position + 1)
        position += 2
        switch letter {
        case UInt8(ascii: "b"): return 0x08
        case UInt8(ascii: "f"): return 0x0C
        case UInt8(ascii: "n"): return 0x0A
        case UInt8(ascii: "r"): return 0x0D
        case UInt8(ascii: "t"): return 0x09
        case UInt8(ascii: "u"): return encode(scalar())
        default: return letter
        }
    }

    /// Decodes the digits of `\uXXXX`, and of a second escape if both are a surrogate pair (RFC
    /// 8259 section 7).
    @_lifetime(self: copy self)
    private mutating func scalar() -> UInt32 {
        let unit = hex()
        guard (0xD800...0xDFFF).contains(unit) else { return unit }
        if unit < 0xDC00, bytes.byte(position) == UInt8(ascii: "\\"),
            bytes.byte(position + 1) == UInt8(ascii: "u")
        {
            let next = position
            position += 2
            let second = hex()
            if (0xDC00...0xDFFF).contains(second) {
                return 0x10000 + (unit - 0xD800) << 10 + (second - 0xDC00)
            }
            position = next
        }
        hasLoneSurrogate = true
        return 0xFFFD
    }

    @_lifetime(self: copy self)
    private mutating func hex() -> UInt32 {
        var unit: UInt32 = 0
        for _ in 0..<4 {
            unit = unit << 4 | UInt32(bytes.byte(position).hexDigit ?? 0)
            position += 1
        }
        return unit
    }

    /// Encodes a character in UTF-8 (RFC 3629 section 3). Returns the first byte and stores the
    /// others in `pending`.
    @_lifetime(self: copy self)
    private mutating func encode(_ scalar: UInt32) -> UInt8 {
        let last = 0x80 | scalar & 0x3F
        let middle = 0x80 | scalar >> 6 & 0x3F
        switch scalar {
        case 0..<0x80: return UInt8(scalar)
        case 0x80..<0x800:
            pending = last
            pendingCount = 1
            return UInt8(0xC0 | scalar >> 6)
        case 0x800..<0x10000:
            pending = last << 8 | middle
            pendingCount = 2
            return UInt8(0xE0 | scalar >> 12)
        default:
            pending = last << 16 | middle << 8 | 0x80 | scalar >> 12 & 0x3F
            pendingCount = 3
            return UInt8(truncatingIfNeeded: 0xF0 | scalar >> 18)
        }
    }
}
