internal import CSodium

/// The SHA-256 hash of a file or of a part of the page.
struct ContentHash {
    private var digest = [UInt8](repeating: 0, count: Int(crypto_hash_sha256_BYTES))

    init(_ bytes: [UInt8]) {
        crypto_hash_sha256(&digest, bytes, UInt64(bytes.count))
    }

    init(_ text: String) {
        self.init(Array(text.utf8))
    }

    /// The first 64 bits in hexadecimal, for URLs and entity tags.
    var version: String {
        String(digest.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }, radix: 16)
    }

    /// The source expression with which a content security policy allows this inline content.
    var policySource: String {
        let variant = sodium_base64_VARIANT_ORIGINAL
        let size = sodium_base64_encoded_len(digest.count, variant)
        var text = [CChar](repeating: 0, count: size)
        sodium_bin2base64(&text, size, digest, digest.count, variant)
        let base64 = String(decoding: text.dropLast().map { UInt8($0) }, as: UTF8.self)
        return "'sha256-\(base64)'"
    }
}
