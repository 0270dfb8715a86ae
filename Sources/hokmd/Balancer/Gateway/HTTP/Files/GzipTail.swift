internal import CZlib
package import NIOCore

/// The compressed end of a gzip stream (RFC 1952), to which each response adds its own beginning.
///
/// The beginning is written as an uncompressed block (RFC 1951 section 3.2.4), so a request never
/// runs the compressor.
package struct GzipTail: Sendable {
    /// The largest beginning in bytes: the size of one uncompressed block.
    static let headBytesMax = Int(UInt16.max)

    private let blocks: [UInt8]
    private let checksum: UInt
    private let length: Int

    /// - Returns: `nil` if zlib cannot allocate its memory.
    package init?(_ bytes: [UInt8]) {
        var size = compressBound(UInt(bytes.count))
        var stream = [UInt8](repeating: 0, count: Int(size))
        guard compress2(&stream, &size, bytes, UInt(bytes.count), Z_BEST_COMPRESSION) == Z_OK else {
            return nil
        }
        // A zlib stream has two bytes before its blocks and four after them (RFC 1950).
        blocks = Array(stream[2..<Int(size) - 4])
        checksum = crc32(0, bytes, UInt32(bytes.count))
        length = bytes.count
    }

    /// Returns the gzip stream of `head` followed by this tail.
    package func stream(after head: [UInt8]) -> ByteBuffer {
        precondition(head.count <= Self.headBytesMax, "the head must fit into one block")
        var buffer = ByteBuffer()
        buffer.reserveCapacity(head.count + blocks.count + 23)
        // The magic number, the method "deflate", no flags, no time, an unknown operating system.
        buffer.writeBytes([0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 0xFF])
        buffer.writeMultipleIntegers(
            UInt8(0), UInt16(head.count), ~UInt16(head.count), endianness: .little)
        buffer.writeBytes(head)
        buffer.writeBytes(blocks)
        let sum = crc32_combine(crc32(0, head, UInt32(head.count)), checksum, length)
        buffer.writeMultipleIntegers(UInt32(sum), UInt32(head.count + length), endianness: .little)
        return buffer
    }
}
