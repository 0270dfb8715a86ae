internal import CSodium

/// BLAKE2b-128, for IDs, digests and fingerprints.
package enum ShortHash {
    package static func bytes(of message: [UInt8]) -> [UInt8] {
        var hash = [UInt8](repeating: 0, count: 16)
        crypto_generichash(&hash, hash.count, message, UInt64(message.count), nil, 0)
        return hash
    }

    package static func number(of message: [UInt8]) -> UInt64 {
        bytes(of: message).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
}
