internal import COpenSSL
internal import Synchronization

/// The secret of one direction of a TLS 1.3 connection, with the key and nonces that follow from it
/// (RFC 8446, sections 5.3, 7.2 and 7.3). A class, so that no copy can repeat a nonce.
package final class TrafficKeys {
    let suite: RecordSuite
    /// The number of records that were protected with the current key.
    private(set) var sequence: UInt64
    /// Differs for all keys of this process, and is never 0.
    private(set) var keyNumber: UInt64 = 0

    /// Holds the secret, the key, the IV and the last nonce. Wiped in `deinit`.
    private let memory = UnsafeMutablePointer<UInt8>.allocate(capacity: Offset.end)

    private enum Offset {
        static let key = 48
        static let vector = key + 32
        static let nonce = vector + nonceBytes
        static let end = nonce + nonceBytes
    }

    private static let nonceBytes = 12
    private static let keysMade = Atomic<UInt64>(0)

    package init(
        suite: RecordSuite, secret: UnsafeRawBufferPointer, sequence: UInt64 = 0
    ) throws(RecordAlert) {
        self.suite = suite
        self.sequence = sequence
        guard secret.count == suite.secretBytes else { throw .internalError }
        UnsafeMutableRawBufferPointer(start: memory, count: secret.count).copyMemory(from: secret)
        try deriveKey()
    }

    deinit {
        OPENSSL_cleanse(memory, Offset.end)
        memory.deallocate()
    }

    var secret: UnsafeRawBufferPointer { .init(start: memory, count: suite.secretBytes) }
    var key: UnsafePointer<UInt8> { UnsafePointer(memory + Offset.key) }

    /// Counts a record and returns its nonce, which is valid until the next call.
    func nextNonce() -> UnsafePointer<UInt8> {
        let vector = memory + Offset.vector
        let nonce = memory + Offset.nonce
        nonce.update(from: vector, count: 4)
        let tail = UnsafeRawPointer(vector + 4).loadUnaligned(as: UInt64.self) ^ sequence.bigEndian
        UnsafeMutableRawPointer(nonce + 4).storeBytes(of: tail, as: UInt64.self)
        sequence += 1
        return UnsafePointer(nonce)
    }

    /// Replaces the secret by its successor, after a KeyUpdate.
    package func update() throws(RecordAlert) {
        try expand("traffic upd", count: suite.secretBytes, to: 0)
        try deriveKey()
        sequence = 0
    }

    private func deriveKey() throws(RecordAlert) {
        keyNumber = Self.keysMade.add(1, ordering: .relaxed).newValue
        try expand("key", count: suite.keyBytes, to: Offset.key)
        try expand("iv", count: Self.nonceBytes, to: Offset.vector)
    }

    /// HKDF-Expand-Label of the secret with an empty context. One block of HMAC is always enough.
    private func expand(_ label: String, count: Int, to offset: Int) throws(RecordAlert) {
        let name = Array("tls13 \(label)".utf8)
        let info: [UInt8] = [0, UInt8(count), UInt8(name.count)] + name + [0, 1]
        var block = [UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE))
        defer { OPENSSL_cleanse(&block, Int(EVP_MAX_MD_SIZE)) }
        guard
            HMAC(suite.hash, memory, Int32(suite.secretBytes), info, info.count, &block, nil) != nil
        else { throw .internalError }
        (memory + offset).update(from: block, count: count)
    }
}

/// The cipher suites of TLS 1.3, by their numbers in the protocol.
package enum RecordSuite: UInt16, CaseIterable, Sendable {
    case aes128 = 0x1301
    case aes256 = 0x1302
    case chacha20 = 0x1303

    package var secretBytes: Int { self == .aes256 ? 48 : 32 }
    var keyBytes: Int { self == .aes128 ? 16 : 32 }
    var hash: OpaquePointer? { self == .aes256 ? EVP_sha384() : EVP_sha256() }

    var cipher: OpaquePointer? {
        switch self {
        case .aes128: EVP_aes_128_gcm()
        case .aes256: EVP_aes_256_gcm()
        case .chacha20: EVP_chacha20_poly1305()
        }
    }
}
