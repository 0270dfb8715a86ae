internal import CSodium

/// BLAKE2b-128, for IDs, digests and fingerprints.
package enum ShortHash {
    package static func bytes(of message: [UInt8]) -> [UInt8] {
        var hash = [UInt8](repeating: 0, count: 16)
        crypto_generichash(&hash, hash.count, message, UInt64(message.count), nil, 0)
        return hash
    }

    /// The same for a message that is too long for the memory. `next` returns nothing after its last piece.
    package static func bytes<Failure>(ofPieces next: () throws(Failure) -> [UInt8]) throws(Failure)
        -> [UInt8]
    {
        // Swift can't import the state's type, because of its alignment.
        let memory = UnsafeMutableRawPointer.allocate(
            byteCount: crypto_generichash_statebytes(), alignment: 64)
        defer { memory.deallocate() }
        let state = OpaquePointer(memory)
        var hash = [UInt8](repeating: 0, count: 16)
        crypto_generichash_init(state, nil, 0, hash.count)
        while case let piece = try next(), !piece.isEmpty {
            crypto_generichash_update(state, piece, UInt64(piece.count))
        }
        crypto_generichash_final(state, &hash, hash.count)
        return hash
    }

    package static func number(of message: [UInt8]) -> UInt64 {
        bytes(of: message).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
}
