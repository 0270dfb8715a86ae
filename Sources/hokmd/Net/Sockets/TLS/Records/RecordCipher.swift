internal import COpenSSL
package import NIOCore

/// Encrypts and decrypts single TLS 1.3 records (RFC 8446, section 5.2) with libcrypto.
///
/// All connections of an event loop share one, and set their key when they use it: a cipher context
/// would be ten times the size of a connection's keys.
package final class RecordCipher {
    package enum Content: UInt8 {
        case alert = 21
        case handshake = 22
        case data = 23
    }

    /// A cipher context, and the number of the key that it holds.
    private struct Context {
        var pointer: OpaquePointer?
        var keyNumber: UInt64 = 0
    }

    /// One for each suite and direction.
    private var contexts = InlineArray<6, Context>(repeating: Context())

    private static let headerBytes = 5
    private static let tagBytes = 16
    private static let legacyVersion: UInt16 = 0x0303
    /// The plaintext with its padding, the content type and the tag.
    private static let bodyBytesMax = TLSLoop.recordBytesMax + 1 + tagBytes

    package init() {}

    deinit {
        for index in contexts.indices { EVP_CIPHER_CTX_free(contexts[index].pointer) }
    }

    /// Appends one record to `output`. When it throws, it has appended nothing.
    package func seal(
        _ bytes: UnsafeRawBufferPointer, as content: Content, keys: TrafficKeys,
        into output: inout ByteBuffer
    ) throws(RecordAlert) {
        precondition(bytes.count <= TLSLoop.recordBytesMax, "a record's plaintext is too long")
        let text = bytes.count + 1
        let length = Self.headerBytes + text + Self.tagBytes
        let written = output.writeWithUnsafeMutableBytes(minimumWritableBytes: length) { record in
            record[0] = Content.data.rawValue
            record.storeBytes(of: Self.legacyVersion, toByteOffset: 1, as: UInt16.self)
            record.storeBytes(
                of: UInt16(text + Self.tagBytes).bigEndian, toByteOffset: 3, as: UInt16.self)
            UnsafeMutableRawBufferPointer(rebasing: record[Self.headerBytes...])
                .copyMemory(from: bytes)
            record[Self.headerBytes + bytes.count] = content.rawValue
            let isDone = withContext(for: keys, seals: true) { context, key in
                hokmd_record_seal(context, key, keys.nextNonce(), record.baseAddress, Int32(text))
            }
            return isDone ? length : 0
        }
        guard written > 0 else { throw .internalError }
    }

    /// Removes the first record from `input` and decrypts it in place.
    ///
    /// - Returns: `nil` if the record is not complete yet.
    func open(
        _ input: inout UnsafeMutableRawBufferPointer, keys: TrafficKeys
    ) throws(RecordAlert) -> (Content, plaintext: UnsafeRawBufferPointer)? {
        guard input.count >= Self.headerBytes, let record = input.baseAddress else { return nil }
        let length = Int(input[3]) << 8 | Int(input[4])
        guard input[0] == Content.data.rawValue else { throw .unexpectedMessage }
        guard length <= Self.bodyBytesMax else { throw .recordOverflow }
        guard length > Self.tagBytes else { throw .badRecordMAC }
        guard input.count >= Self.headerBytes + length else { return nil }
        input = UnsafeMutableRawBufferPointer(rebasing: input[(Self.headerBytes + length)...])
        let text = UnsafeRawBufferPointer(
            start: record + Self.headerBytes, count: length - Self.tagBytes)
        let isAuthentic = withContext(for: keys, seals: false) { context, key in
            hokmd_record_open(context, key, keys.nextNonce(), record, Int32(text.count))
        }
        guard isAuthentic else { throw .badRecordMAC }
        // The content type is the last byte before the padding.
        guard let end = text.lastIndex(where: { $0 != 0 }),
            let content = Content(rawValue: text[end])
        else { throw .unexpectedMessage }
        return (content, UnsafeRawBufferPointer(rebasing: text[..<end]))
    }

    /// Does the same with buffers: the content is appended to `plaintext`.
    package func open(
        _ input: inout ByteBuffer, keys: TrafficKeys, into plaintext: inout ByteBuffer
    ) throws(RecordAlert) -> Content? {
        try input.consumeInPlace { rest throws(RecordAlert) in
            guard let (content, bytes) = try open(&rest, keys: keys) else { return nil }
            plaintext.writeBytes(bytes)
            return content
        }
    }

    /// Passes no key if the context holds it already: setting it costs a quarter of a short record.
    ///
    /// - Returns: whether the call returned 1.
    private func withContext(
        for keys: TrafficKeys, seals: Bool,
        _ call: (OpaquePointer?, _ key: UnsafePointer<UInt8>?) -> Int32
    ) -> Bool {
        let index = 2 * Int(keys.suite.rawValue - RecordSuite.aes128.rawValue) + (seals ? 1 : 0)
        let old = contexts[index]
        let pointer = old.pointer ?? hokmd_record_context(keys.suite.cipher)
        let isDone = call(pointer, old.keyNumber == keys.keyNumber ? nil : keys.key) == 1
        contexts[index] = Context(pointer: pointer, keyNumber: isDone ? keys.keyNumber : 0)
        return isDone
    }
}

extension ByteBuffer {
    /// Lends the readable bytes to `body`, and skips those that it removes from their start.
    mutating func consumeInPlace<Value>(
        _ body: (inout UnsafeMutableRawBufferPointer) throws(RecordAlert) -> Value
    ) throws(RecordAlert) -> Value {
        let result = readWithUnsafeMutableReadableBytes { all in
            var rest = all
            let result = Result { () throws(RecordAlert) in try body(&rest) }
            return (all.count - rest.count, result)
        }
        return try result.get()
    }
}
