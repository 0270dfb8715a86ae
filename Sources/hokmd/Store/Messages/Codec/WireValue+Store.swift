package import ClusterModel
package import Core

extension SiteEntry: WireValue {}
extension ServerInstance: WireValue {}
extension RoomID: WireValue {}

extension StoredTime: WireValue {
    package func write(to writer: inout WireWriter) { writer.put(self - .start) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = try .start + Duration(from: &reader)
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
