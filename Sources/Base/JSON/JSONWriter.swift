/// Writes JSON text (RFC 8259) into a byte array, which can be reused for the next text.
///
/// The writer adds the commas. It does not check that brackets match or that members have keys; the
/// caller must ensure that. It allocates only when the array grows, and in `double` for some
/// values.
public struct JSONWriter: Sendable {
    public private(set) var bytes: [UInt8] = []
    /// Whether a comma must come before the next value or key.
    private var needsComma = false

    public init(reserving capacity: Int = 0) {
        bytes.reserveCapacity(capacity)
    }

    public mutating func beginObject() {
        open(UInt8(ascii: "{"))
    }

    public mutating func endObject() {
        close(UInt8(ascii: "}"))
    }

    public mutating func beginArray() {
        open(UInt8(ascii: "["))
    }

    public mutating func endArray() {
        close(UInt8(ascii: "]"))
    }

    /// Writes the key of a member, which must need no escapes. Its value must follow.
    public mutating func key(_ name: StaticString) {
        name.withUTF8Buffer { quote($0, isKey: true) }
    }

    /// Writes a string that needs no escapes.
    public mutating func word(_ text: StaticString) {
        text.withUTF8Buffer { quote($0, isKey: false) }
    }

    /// Writes a string of two ASCII characters that need no escapes.
    public mutating func word(_ first: UInt8, _ second: UInt8) {
        withUnsafeBytes(of: (first, second)) {
            quote($0.assumingMemoryBound(to: UInt8.self), isKey: false)
        }
    }

    /// Checks the array's capacity and uniqueness once, instead of once for each part.
    private mutating func quote(_ text: UnsafeBufferPointer<UInt8>, isKey: Bool) {
        bytes.append(addingCapacity: text.count + 4) { [needsComma] output in
            if needsComma { output.append(UInt8(ascii: ",")) }
            output.append(UInt8(ascii: "\""))
            for byte in text {
                assert(Self.isPlain(byte), "keys and words are not escaped")
                output.append(byte)
            }
            output.append(UInt8(ascii: "\""))
            if isKey { output.append(UInt8(ascii: ":")) }
        }
        needsComma = !isKey
    }

    /// Writes a key that is only known at run time. Its value must follow.
    public mutating func key(text name: some StringProtocol) {
        string(name)
        bytes.append(UInt8(ascii: ":"))
        needsComma = false
    }

    public mutating func string(_ text: some StringProtocol) {
        separate()
        bytes.append(UInt8(ascii: "\""))
        let written: Void? = text.utf8.withContiguousStorageIfAvailable { escape($0) }
        if written == nil {
            var copy = String(text)
            copy.withUTF8 { escape($0) }
        }
        bytes.append(UInt8(ascii: "\""))
        needsComma = true
    }

    /// Writes bytes as a string in lower-case hexadecimal.
    public mutating func hex(_ raw: some Sequence<UInt8>) {
        separate()
        bytes.append(UInt8(ascii: "\""))
        for byte in raw {
            bytes.append(Self.hexDigit(byte >> 4))
            bytes.append(Self.hexDigit(byte & 0xF))
        }
        bytes.append(UInt8(ascii: "\""))
        needsComma = true
    }

    public mutating func int(_ value: some FixedWidthInteger) { digits(value) }

    // A generic function is not specialised for calls from another module. Most numbers have these
    // types.
    public mutating func int(_ value: Int) { digits(value) }
    public mutating func int(_ value: Int64) { digits(value) }
    public mutating func int(_ value: UInt64) { digits(value) }

    private mutating func digits(_ value: some FixedWidthInteger) {
        // A digit holds more than three bits. The rest is for rounding, the comma and the sign.
        bytes.append(addingCapacity: value.bitWidth / 3 + 3) { [needsComma] output in
            if needsComma { output.append(UInt8(ascii: ",")) }
            if value < 0 { output.append(UInt8(ascii: "-")) }
            var first = output.count
            var rest = value.magnitude
            repeat {
                output.append(UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10))
                rest /= 10
            } while rest > 0
            var last = output.count - 1
            while first < last {
                output.swapAt(first, last)
                first += 1
                last -= 1
            }
        }
        needsComma = true
    }

    /// Writes the shortest text that gives the same value when it is read. Infinities and NaN do
    /// not exist in JSON and are written as `null`.
    public mutating func double(_ value: Double) {
        guard value.isFinite else { return null() }
        separate()
        bytes.append(contentsOf: value.description.utf8)
        needsComma = true
    }

    public mutating func bool(_ value: Bool) {
        value ? literal("true") : literal("false")
    }

    public mutating func null() {
        literal("null")
    }

    /// Writes a value that is JSON text already. It is not checked.
    public mutating func raw(_ text: some Sequence<UInt8>) {
        separate()
        bytes.append(contentsOf: text)
        needsComma = true
    }

    private mutating func literal(_ text: StaticString) {
        separate()
        text.withUTF8Buffer { bytes.append(contentsOf: $0) }
        needsComma = true
    }

    private mutating func separate() {
        if needsComma { bytes.append(UInt8(ascii: ",")) }
    }

    private mutating func open(_ bracket: UInt8) {
        separate()
        bytes.append(bracket)
        needsComma = false
    }

    private mutating func close(_ bracket: UInt8) {
        bytes.append(bracket)
        needsComma = true
    }

    /// Escapes as in RFC 8259 section 7, and also U+2028 and U+2029, which end a line in older
    /// JavaScript.
    private mutating func escape(_ text: UnsafeBufferPointer<UInt8>) {
        var start = 0
        var index = 0
        while index < text.count {
            let byte = text[index]
            if Self.isPlain(byte) {
                index += 1
                continue
            }
            if byte == 0xE2 {
                guard index + 2 < text.count, text[index + 1] == 0x80,
                    text[index + 2] & 0xFE == 0xA8
                else {
                    index += 1
                    continue
                }
                bytes.append(contentsOf: UnsafeBufferPointer(rebasing: text[start..<index]))
                escape(unit: text[index + 2] == 0xA8 ? 0x2028 : 0x2029)
                index += 3
            } else {
                bytes.append(contentsOf: UnsafeBufferPointer(rebasing: text[start..<index]))
                escape(ascii: byte)
                index += 1
            }
            start = index
        }
        bytes.append(contentsOf: UnsafeBufferPointer(rebasing: text[start...]))
    }

    private mutating func escape(ascii byte: UInt8) {
        let letter: UInt8
        switch byte {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"): letter = byte
        case 0x08: letter = UInt8(ascii: "b")
        case 0x0C: letter = UInt8(ascii: "f")
        case 0x0A: letter = UInt8(ascii: "n")
        case 0x0D: letter = UInt8(ascii: "r")
        case 0x09: letter = UInt8(ascii: "t")
        default: return escape(unit: UInt16(byte))
        }
        bytes.append(UInt8(ascii: "\\"))
        bytes.append(letter)
    }

    private mutating func escape(unit: UInt16) {
        bytes.append(UInt8(ascii: "\\"))
        bytes.append(UInt8(ascii: "u"))
        for shift: UInt16 in [12, 8, 4, 0] {
            bytes.append(Self.hexDigit(UInt8(truncatingIfNeeded: unit >> shift & 0xF)))
        }
    }

    /// Whether a byte never begins a character that is escaped.
    private static func isPlain(_ byte: UInt8) -> Bool {
        byte >= 0x20 && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\") && byte != 0xE2
    }

    private static func hexDigit(_ value: UInt8) -> UInt8 {
        value < 10 ? UInt8(ascii: "0") + value : UInt8(ascii: "a") + value - 10
    }
}
