internal import COpenSSL
package import NIOCore

/// Encrypts and decrypts single TLS 1.3 records (RFC 8446, section 5.2) with libcrypto.
///
/// All connections of an event loop share one, and set their key for each record: a cipher context
/// would be ten times the size of a connection's keys.
package final class RecordCipher {
    package enum Content: UInt8 {
        case alert = 21
        case handshake = 22
        case data = 23
    }

    private var contexts = InlineArray<3, OpaquePointer?>(repeating: nil)

    private static let headerBytes = 5
    private static let tagBytes = 16
    private static let legacyVersion: UInt16 = 0x0303
    /// The plaintext with its padding, the content type and the tag.
    private static let bodyBytesMax = TLSLoop.recordBytesMax + 1 + tagBytes

    package init() {}

    deinit {
        for index in contexts.indices { EVP_CIPHER_CTX_free(contexts[index]) }
    }

    /// Appends one record to `output`. When it throws, it has appended nothing.
    package func seal(
        _ bytes: UnsafeRawBufferPointer, as content: Content, keys: TrafficKeys,
        into output: inout ByteBuffer
    ) throws(RecordAlert) {
        precondition(bytes.count <= TLSLoop.recordBytesMax, "a record's plaintext is too long")
        let (start, before) = (output.writerIndex, output.readableBytes)
        output.writeMultipleIntegers(
            Content.data.rawValue, Self.legacyVersion, UInt16(bytes.count + 1 + Self.tagBytes))
        output.writeBytes(bytes)
        output.writeInteger(content.rawValue)
        output.writeRepeatingByte(0, count: Self.tagBytes)
        let status = output.withUnsafeMutableReadableBytes {
            hokmd_record_seal(
                context(for: keys.suite), keys.key, keys.nextNonce(),
                $0.baseAddress?.advanced(by: before), Int32(bytes.count + 1))
        }
        guard status != 1 else { return }
        output.moveWriterIndex(to: start)
        throw .internalError
    }

    /// Removes the first record from `input` and appends its content to `plaintext`. When it throws,
    /// it has appended nothing.
    ///
    /// - Returns: `nil` if the record is not complete yet.
    package func open(
        _ input: inout ByteBuffer, keys: TrafficKeys, into plaintext: inout ByteBuffer
    ) throws(RecordAlert) -> Content? {
        guard let (type, _, length) = input.peekMultipleIntegers(as: (UInt8, UInt16, UInt16).self)
        else { return nil }
        guard type == Content.data.rawValue else { throw .unexpectedMessage }
        guard length <= Self.bodyBytesMax else { throw .recordOverflow }
        guard length > Self.tagBytes else { throw .badRecordMAC }
        guard let record = input.readSlice(length: Self.headerBytes + Int(length)) else {
            return nil
        }
        let count = Int(length) - Self.tagBytes
        var result = Result<Content, RecordAlert>.failure(.badRecordMAC)
        plaintext.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { target in
            let status = record.withUnsafeReadableBytes {
                hokmd_record_open(
                    context(for: keys.suite), keys.key, keys.nextNonce(), $0.baseAddress,
                    Int32(count), target.baseAddress)
            }
            guard status == 1 else { return 0 }
            // The content type is the last byte before the padding.
            guard let end = target[..<count].lastIndex(where: { $0 != 0 }),
                let content = Content(rawValue: target[end])
            else {
                result = .failure(.unexpectedMessage)
                return 0
            }
            result = .success(content)
            return end
        }
        return try result.get()
    }

    private func context(for suite: RecordSuite) -> OpaquePointer? {
        let index = Int(suite.rawValue - RecordSuite.aes128.rawValue)
        if contexts[index] == nil { contexts[index] = hokmd_record_context(suite.cipher) }
        return contexts[index]
    }
}
