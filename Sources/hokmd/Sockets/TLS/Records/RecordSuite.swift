internal import COpenSSL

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
