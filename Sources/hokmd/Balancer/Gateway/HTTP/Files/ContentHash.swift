internal import CSodium
internal import Core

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
    var policySource: String { "'sha256-\(Base64.encode(digest))'" }
}
