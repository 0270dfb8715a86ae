/// Decodes the binary format that nodes use for messages and stored state. The bytes may be
/// malformed.
///
/// Every read checks its bounds and throws; no input makes it trap. The reader copies only what it
/// returns.
public struct WireReader: ~Escapable {
    @usableFromInline
    let bytes: RawSpan
    @usableFromInline
    var offset = 0

    @_lifetime(copy bytes)
    @inlinable
    public init(_ bytes: RawSpan) {
        self.bytes = bytes
    }

    /// The index of the next byte.
    @inlinable
    public var position: Int { offset }

    /// The number of bytes that were not read yet.
    @inlinable
    public var remaining: Int { bytes.byteCount - offset }

    @_lifetime(self: copy self)
    @inlinable
    public mutating func byte() throws(WireError) -> UInt8 {
        guard offset < bytes.byteCount else { throw .truncated }
        defer { offset += 1 }
        return bytes.unsafeLoad(fromByteOffset: offset, as: UInt8.self)
    }

    /// A fixed-width integer, little-endian.
    @_lifetime(self: copy self)
    @inlinable
    public mutating func fixed<T: FixedWidthInteger & BitwiseCopyable>(
        _ type: T.Type = T.self
    ) throws(WireError) -> T {
        guard remaining >= MemoryLayout<T>.size else { throw .truncated }
        defer { offset += MemoryLayout<T>.size }
        return T(littleEndian: bytes.unsafeLoadUnaligned(fromByteOffset: offset, as: T.self))
    }

    /// An unsigned integer in LEB128. Only the shortest form is valid, so equal values have equal
    /// bytes.
    @_lifetime(self: copy self)
    @inlinable
    public mutating func varint() throws(WireError) -> UInt64 {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while true {
            let next = try byte()
            let bits = UInt64(next & 0x7F)
            guard shift < 63 || bits <= 1 else { throw .badVarint }
            value |= bits << shift
            guard next & 0x80 != 0 else {
                guard next != 0 || shift == 0 else { throw .badVarint }
                return value
            }
            shift += 7
            guard shift <= 63 else { throw .badVarint }
        }
    }

    /// A varint that must be at most `max`.
    @_lifetime(self: copy self)
    @inlinable
    public mutating func count(max: Int) throws(WireError) -> Int {
        let value = try varint()
        guard value <= UInt64(max) else { throw .tooLong }
        return Int(value)
    }

    /// Bytes after their length, which must be at most `max`.
    @_lifetime(self: copy self)
    @inlinable
    public mutating func bytes(max: Int) throws(WireError) -> [UInt8] {
        let length = try count(max: max)
        return try take(length)
    }

    /// Exactly `count` bytes, without a length before them.
    @_lifetime(self: copy self)
    @inlinable
    public mutating func take(_ count: Int) throws(WireError) -> [UInt8] {
        guard count <= remaining else { throw .truncated }
        defer { offset += count }
        let start = offset
        return bytes.withUnsafeBytes {
            [UInt8](UnsafeRawBufferPointer(rebasing: $0[start..<start + count]))
        }
    }

    /// UTF-8 text after its length in bytes, which must be at most `maxBytes`.
    @_lifetime(self: copy self)
    @inlinable
    public mutating func text(maxBytes: Int) throws(WireError) -> String {
        let length = try count(max: maxBytes)
        guard length <= remaining else { throw .truncated }
        defer { offset += length }
        let start = offset
        let text: String? = bytes.withUnsafeBytes {
            let raw = UnsafeRawBufferPointer(rebasing: $0[start..<start + length])
            // Nearly all texts are ASCII, which needs no further validation.
            return raw.allSatisfy { $0 < 0x80 }
                ? String(decoding: raw, as: UTF8.self) : String(validating: raw, as: UTF8.self)
        }
        guard let text else { throw .badText }
        return text
    }

    @_lifetime(self: copy self)
    @inlinable
    public mutating func skip(_ count: Int) throws(WireError) {
        guard count >= 0, count <= remaining else { throw .truncated }
        offset += count
    }

    /// Throws if any bytes are left.
    @inlinable
    public func finish() throws(WireError) {
        guard remaining == 0 else { throw .trailing }
    }
}

/// The reason why received bytes could not be decoded. It never has the bytes themselves, since
/// errors are logged and the bytes may be secret.
public enum WireError: Error, Equatable {
    /// The bytes end before the value does.
    case truncated
    /// A varint is longer than 10 bytes, overflows 64 bits, or is not in its shortest form.
    case badVarint
    /// A length or count exceeds the limit that the caller gave.
    case tooLong
    /// Bytes that must be text are not valid UTF-8.
    case badText
    /// A value is not allowed in this field.
    case badValue
    /// More bytes follow after the end of the message.
    case trailing
}

extension WireReader {
    /// Reads what `WireWriter.bits` wrote for so many flags.
    @_lifetime(self: copy self)
    public mutating func bits(count: Int) throws(WireError) -> [Bool] {
        let bits = try byte()
        guard bits >> count == 0 else { throw .badValue }
        return (0..<count).map { bits >> $0 & 1 == 1 }
    }
}
