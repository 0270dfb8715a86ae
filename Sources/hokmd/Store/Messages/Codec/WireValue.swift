package import ClusterModel
package import Core

/// A value with one encoding, the same on links and in the store's file.
package protocol WireValue {
    func write(to writer: inout WireWriter)
    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError)
}

extension WireWriter {
    /// Writes the number of an enumeration's case, and its values.
    mutating func put<each Value: WireValue>(case kind: UInt8, _ values: repeat each Value) {
        byte(kind)
        put(repeat each values)
    }

    package mutating func put<each Value: WireValue>(_ values: repeat each Value) {
        for value in repeat each values { value.write(to: &self) }
    }
}

extension WireReader {
    @_lifetime(self: copy self)
    package mutating func next<Value: WireValue>() throws(WireError) -> Value {
        try Value(from: &self)
    }
}

extension SiteEntry: WireValue {}
extension ServerInstance: WireValue {}
extension RoomID: WireValue {}

extension UInt64: WireValue {
    package func write(to writer: inout WireWriter) { writer.varint(self) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = try reader.varint()
    }
}

/// A duration of the store, in milliseconds. It is never negative, and leaves room for additions.
extension Duration: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.varint(UInt64(clamping: wholeMilliseconds))
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = .milliseconds(try reader.count(max: 1 << 60))
    }
}

extension StoredTime: WireValue {
    package func write(to writer: inout WireWriter) { writer.put(self - .start) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = try .start + Duration(from: &reader)
    }
}

extension Bool: WireValue {
    package func write(to writer: inout WireWriter) { writer.byte(self ? 1 : 0) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = try reader.count(max: 1) == 1
    }
}

/// The key of an entry.
extension String: WireValue {
    package func write(to writer: inout WireWriter) { writer.text(self) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = try reader.text(maxBytes: SiteEntry.keyBytesMax)
    }
}

extension Optional: WireValue where Wrapped: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.put(self != nil)
        self?.write(to: &writer)
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = try Bool(from: &reader) ? try Wrapped(from: &reader) : nil
    }
}

extension Array: WireValue where Element: WireValue {
    package func write(to writer: inout WireWriter) {
        writer.count(count)
        for element in self { element.write(to: &writer) }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = []
        for _ in 0..<(try reader.count(max: reader.remaining)) { append(try reader.next()) }
    }
}

extension WireValue {
    package var plainBytes: [UInt8] {
        var writer = WireWriter(reserving: 256)
        write(to: &writer)
        return writer.bytes
    }

    /// The `ShortHash` of the encoding (8 bytes, little-endian), and the encoding.
    package var checkedBytes: [UInt8] {
        let bytes = plainBytes
        return withUnsafeBytes(of: ShortHash.number(of: bytes).littleEndian) { Array($0) } + bytes
    }

    package init(plain bytes: [UInt8]) throws(StoreProblem) {
        var reader = WireReader(bytes.span.bytes)
        do { self = try Self(from: &reader) } catch { throw .damaged }
    }

    package init(checked: UnsafeRawBufferPointer) throws(StoreProblem) {
        guard checked.count > 8 else { throw .damaged }
        let bytes = Array(UnsafeRawBufferPointer(rebasing: checked[8...]))
        let checksum = UInt64(littleEndian: checked.loadUnaligned(as: UInt64.self))
        guard checksum == ShortHash.number(of: bytes) else { throw .damaged }
        try self.init(plain: bytes)
    }
}
