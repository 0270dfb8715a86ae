/// Encodes the binary format that `WireReader` decodes.
public struct WireWriter: Sendable {
    @usableFromInline
    var storage: [UInt8]

    @inlinable
    public var bytes: [UInt8] { storage }

    @inlinable
    public init(reserving capacity: Int = 64) {
        storage = []
        storage.reserveCapacity(capacity)
    }

    @inlinable
    public mutating func byte(_ value: UInt8) {
        storage.append(value)
    }

    /// A fixed-width integer, little-endian.
    @inlinable
    public mutating func fixed<T: FixedWidthInteger>(_ value: T) {
        withUnsafeBytes(of: value.littleEndian) { storage.append(contentsOf: $0) }
    }

    /// Two integers at once, which takes as long as one.
    @inlinable
    public mutating func fixed(_ first: UInt64, _ second: UInt64) {
        withUnsafeBytes(of: (first.littleEndian, second.littleEndian)) {
            storage.append(contentsOf: $0)
        }
    }

    /// An unsigned integer in LEB128, at most 10 bytes.
    @inlinable
    public mutating func varint(_ value: UInt64) {
        var rest = value
        while rest >= 0x80 {
            storage.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        storage.append(UInt8(rest))
    }

    /// A count or length: a varint that must not be negative.
    @inlinable
    public mutating func count(_ value: Int) {
        varint(UInt64(value))
    }

    /// Bytes after their length.
    @inlinable
    public mutating func bytes(_ value: some Collection<UInt8>) {
        count(value.count)
        storage.append(contentsOf: value)
    }

    /// The bytes that `write` appends, after their length.
    @inlinable
    public mutating func run(_ write: (inout WireWriter) -> Void) {
        let start = storage.count
        storage.append(0)
        write(&self)
        let length = storage.count - start - 1
        guard length >= 0x80 else {
            storage[start] = UInt8(length)
            return
        }
        var prefix = WireWriter(reserving: 10)
        prefix.count(length)
        storage.replaceSubrange(start...start, with: prefix.storage)
    }

    /// Bytes without their length. The reader must know how many there are.
    @inlinable
    public mutating func raw(_ value: some Sequence<UInt8>) {
        storage.append(contentsOf: value)
    }

    /// UTF-8 text after its length in bytes.
    @inlinable
    public mutating func text(_ value: String) {
        bytes(value.utf8)
    }

    /// Removes all bytes but keeps the memory for the next message.
    @inlinable
    public mutating func removeAll() {
        storage.removeAll(keepingCapacity: true)
    }

    /// Writes up to seven flags as one byte, the first one as the lowest bit.
    public mutating func bits(_ flags: [Bool]) {
        byte(flags.reversed().reduce(0) { $0 << 1 | ($1 ? 1 : 0) })
    }
}
