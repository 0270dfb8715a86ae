internal import COpenSSL

/// Checks the `Sec-WebSocket-Key` header and computes the matching `Sec-WebSocket-Accept` (RFC 6455
/// section 4.2.2).
enum HandshakeKey {
    private static let guid = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
    private static let alphabet = Array(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

    /// Whether the key is 16 bytes in base64.
    static func isValid(_ key: some StringProtocol) -> Bool {
        let bytes = Array(key.utf8)
        return bytes.count == 24 && bytes[22...] == [UInt8(ascii: "="), UInt8(ascii: "=")]
            && bytes[..<22].allSatisfy { memchr(alphabet, CInt($0), alphabet.count) != nil }
    }

    static func accept(_ key: some StringProtocol) -> String {
        let input = Array(key.utf8) + guid.utf8
        var digest = [UInt8](repeating: 0, count: Int(SHA_DIGEST_LENGTH))
        SHA1(input, input.count, &digest)
        // 28 characters of base64, and a terminating zero.
        var text = [UInt8](repeating: 0, count: 29)
        let length = EVP_EncodeBlock(&text, digest, SHA_DIGEST_LENGTH)
        return String(decoding: text.prefix(Int(length)), as: UTF8.self)
    }
}
