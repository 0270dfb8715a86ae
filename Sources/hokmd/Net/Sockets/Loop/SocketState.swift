internal import COpenSSL
package import Core

/// All that another process needs to continue a `StreamSocket`.
package struct SocketState: Equatable, Sendable {
    package var descriptor: CInt
    /// The encoded `RecordLayer`, with its secrets; empty without TLS.
    package var records: [UInt8]
    /// The start of a TLS record.
    package var unread: [UInt8]
    /// Bytes that the kernel has not accepted yet, as they go on the wire.
    package var unsent: [UInt8]

    package init(
        descriptor: CInt, records: [UInt8] = [], unread: [UInt8] = [], unsent: [UInt8] = []
    ) {
        self.descriptor = descriptor
        self.records = records
        self.unread = unread
        self.unsent = unsent
    }

    /// Reads what `encode` wrote. The descriptor travels beside the bytes.
    @_lifetime(reader: copy reader)
    package init(descriptor: CInt, from reader: inout WireReader) throws(WireError) {
        self.descriptor = descriptor
        records = try reader.bytes(max: RecordLayer.encodedBytesMax)
        unread = try reader.bytes(max: 2 * TLSLoop.recordBytesMax)
        unsent = try reader.bytes(max: Int(Int32.max))
    }

    package func encode(into writer: inout WireWriter) {
        writer.bytes(records)
        writer.bytes(unread)
        writer.bytes(unsent)
    }

    /// Overwrites the secrets, in all copies of this value.
    package func wipe() {
        records.withUnsafeBytes {
            OPENSSL_cleanse(UnsafeMutableRawPointer(mutating: $0.baseAddress), $0.count)
        }
    }
}
