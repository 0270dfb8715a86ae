internal import CSodium
package import Keys

/// Encrypts records with XChaCha20-Poly1305 and a subkey of a cluster key.
///
/// A sealed record is the id of the cluster key (4 bytes, little-endian), the nonce (24), the
/// ciphertext and the tag (16). The associated data is the number of its row (8, little-endian).
package struct RecordCipher {
    package let keyID: UInt32
    /// The bytes with which each record of this key begins.
    package var prefix: [UInt8] { withUnsafeBytes(of: keyID.littleEndian) { Array($0) } }
    private let key: Key
    /// Counts up from a random start, which saves a system call for each record.
    private var nonce = [UInt8](repeating: 0, count: nonceBytes)

    private static let nonceBytes = Int(crypto_aead_xchacha20poly1305_ietf_NPUBBYTES)
    private static let prefixBytes = 4 + nonceBytes
    private static let addedBytes = prefixBytes + Int(crypto_aead_xchacha20poly1305_ietf_ABYTES)

    package init(_ clusterKey: Key) throws(StoreProblem) {
        guard let key = clusterKey.derived(1, context: "hokmdSto") else { throw .ioError }
        self.key = key
        keyID = clusterKey.id
        randombytes_buf(&nonce, Self.nonceBytes)
    }

    /// Finds the key that has sealed this record.
    package init(of sealed: UnsafeRawBufferPointer, in keyring: Keyring) throws(StoreProblem) {
        guard sealed.count >= Self.addedBytes else { throw .damaged }
        let id = UInt32(littleEndian: sealed.loadUnaligned(as: UInt32.self))
        guard let key = keyring.key(id) else { throw .otherKey }
        try self.init(key)
    }

    /// The last eight bytes of a sealed record's tag, which differ for each write.
    package static func fingerprint(of sealed: UnsafeRawBufferPointer) -> UInt64 {
        UInt64(
            littleEndian: sealed.loadUnaligned(fromByteOffset: sealed.count - 8, as: UInt64.self))
    }

    package mutating func seal(_ value: [UInt8], row: Int64) -> [UInt8] {
        sodium_increment(&nonce, Self.nonceBytes)
        var sealed = [UInt8](repeating: 0, count: value.count + Self.addedBytes)
        sealed.withUnsafeMutableBytes { sealed in
            sealed.storeBytes(of: keyID.littleEndian, as: UInt32.self)
            UnsafeMutableRawBufferPointer(rebasing: sealed[4...]).copyBytes(from: nonce)
            guard let start = sealed.baseAddress else { return }
            _ = withKey(row: row) { key, row in
                crypto_aead_xchacha20poly1305_ietf_encrypt(
                    start + Self.prefixBytes, nil, value, UInt64(value.count), row, 8, nil, nonce,
                    key)
            }
        }
        return sealed
    }

    package func open(_ sealed: UnsafeRawBufferPointer, row: Int64) throws(StoreProblem) -> [UInt8]
    {
        guard sealed.count >= Self.addedBytes, let start = sealed.baseAddress else {
            throw .damaged
        }
        var value = [UInt8](repeating: 0, count: sealed.count - Self.addedBytes)
        let result = withKey(row: row) { key, row in
            crypto_aead_xchacha20poly1305_ietf_decrypt(
                &value, nil, nil, start + Self.prefixBytes, UInt64(sealed.count - Self.prefixBytes),
                row, 8, start + 4, key)
        }
        guard result == 0 else { throw .damaged }
        return value
    }

    private func withKey(
        row: Int64, _ body: (_ key: UnsafeRawPointer, _ row: UnsafeRawPointer) -> CInt
    ) -> CInt {
        withUnsafePointer(to: row.littleEndian) { row in
            key.withUnsafeBytes { key in key.baseAddress.map { body($0, row) } ?? -1 }
        }
    }
}
