internal import CSodium

/// Standard base64 with padding (RFC 4648, section 4).
package enum Base64: Base64Variant {
    package static var variant: CInt { sodium_base64_VARIANT_ORIGINAL }

    /// Accepts both alphabets, with or without padding, because tools write keys in each form.
    package static func decodeAnyForm(_ text: String) -> [UInt8]? {
        let letters = text.utf8.filter { $0 != UInt8(ascii: "=") }.map { letter in
            switch letter {
            case UInt8(ascii: "+"): UInt8(ascii: "-")
            case UInt8(ascii: "/"): UInt8(ascii: "_")
            default: letter
            }
        }
        return Base64URL.decode(letters)
    }
}

/// URL-safe base64 without padding (RFC 4648, section 5).
package enum Base64URL: Base64Variant {
    package static var variant: CInt { sodium_base64_VARIANT_URLSAFE_NO_PADDING }

    /// - Returns: `nil` unless the text encodes exactly `count` bytes.
    package static func decode(_ text: String, count: Int) -> [UInt8]? {
        text.utf8.count == (count * 4 + 2) / 3 ? decode(text) : nil
    }
}

/// A form of base64, which libsodium converts. No copy stays in memory, so the caller can wipe a secret.
package protocol Base64Variant {
    static var variant: CInt { get }
}

extension Base64Variant {
    package static func encode(_ bytes: [UInt8]) -> String {
        let size = sodium_base64_encoded_len(bytes.count, variant)
        return String(unsafeUninitializedCapacity: size) { text in
            text.withMemoryRebound(to: CChar.self) { text in
                guard let start = text.baseAddress else { return 0 }
                sodium_bin2base64(start, size, bytes, bytes.count, variant)
                // The size includes a terminating zero.
                return size - 1
            }
        }
    }

    package static func decode(_ text: String) -> [UInt8]? { decode(text.utf8) }

    /// - Parameter ignored: characters that may stand anywhere in the text.
    package static func decode(_ text: some Collection<UInt8>, ignoring ignored: String? = nil)
        -> [UInt8]?
    {
        // A loop over the generic collection would take ten times as long as libsodium.
        var letters = [UInt8](text)
        defer { sodium_memzero(&letters, letters.count) }
        // libsodium 1.0.18 decodes each byte above 127 like the alphabet's last letter.
        guard letters.allSatisfy({ $0 < 0x80 }) else { return nil }
        var bytes = [UInt8](repeating: 0, count: letters.count)
        var count = 0
        let status = sodium_base642bin(
            &bytes, letters.count, letters, letters.count, ignored, &count, nil, variant)
        guard status == 0 else {
            sodium_memzero(&bytes, bytes.count)
            return nil
        }
        bytes.removeLast(bytes.count - count)
        return bytes
    }
}
