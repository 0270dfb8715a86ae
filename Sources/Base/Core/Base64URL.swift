internal import CSodium

/// URL-safe base64 without padding (RFC 4648 section 5).
package enum Base64URL {
    private static let variant = sodium_base64_VARIANT_URLSAFE_NO_PADDING

    package static func encode(_ bytes: [UInt8]) -> String {
        var text = [CChar](repeating: 0, count: sodium_base64_encoded_len(bytes.count, variant))
        sodium_bin2base64(&text, text.count, bytes, bytes.count, variant)
        return String(decoding: text.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    package static func decode(_ text: String) -> [UInt8]? {
        decode(text, count: text.utf8.count * 3 / 4)
    }

    /// - Returns: `nil` unless the text encodes exactly `count` bytes.
    package static func decode(_ text: String, count: Int) -> [UInt8]? {
        guard text.utf8.count == (count * 4 + 2) / 3 else { return nil }
        var text = text
        var decoded = 0
        var bytes = [UInt8](repeating: 0, count: count)
        let status = text.withUTF8 { text in
            text.withMemoryRebound(to: CChar.self) { text in
                sodium_base642bin(
                    &bytes, count, text.baseAddress, text.count, nil, &decoded, nil, variant)
            }
        }
        return status == 0 && decoded == count ? bytes : nil
    }
}
