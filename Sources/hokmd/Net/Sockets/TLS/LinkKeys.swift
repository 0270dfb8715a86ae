internal import COpenSSL
internal import Core
public import Keys

/// The TLS pre-shared keys of links, one for each of the cluster's keys (RFC 8446, section 2.2).
///
/// The dialling node offers the one derived from the active key. The accepting node takes any of them, so
/// that links keep working while keys are being replaced.
public struct LinkKeys: Sendable {
    private struct Entry {
        /// The ID of the cluster key that the secret is derived from.
        var id: UInt32
        var secret: Key
    }

    private let entries: [Entry]

    /// The identity is sent unencrypted in the ClientHello. It reveals no more than gossip packets
    /// do.
    private static let identityPrefix = "hokmd-link-1/"

    public init(keyring: Keyring) {
        entries = keyring.keys.compactMap { key in
            key.derived(1, context: "hokmdLnk").map { Entry(id: key.id, secret: $0) }
        }
    }

    package func contains(_ id: UInt32) -> Bool {
        entries.contains { $0.id == id }
    }

    /// The key that a dialling node offers.
    var primary: (id: UInt32, identity: [UInt8])? {
        entries.first.map { ($0.id, Self.identity($0.id)) }
    }

    /// Returns the ID of the key that a ClientHello names, or `nil` if it is unknown.
    func id(of identity: UnsafeBufferPointer<UInt8>) -> UInt32? {
        entries.first { identity.elementsEqual(Self.identity($0.id)) }?.id
    }

    /// Returns an OpenSSL session for this key. OpenSSL takes ownership of it. The session uses the hash of the
    /// cipher suite, SHA-256.
    func session(_ id: UInt32, for ssl: OpaquePointer) -> OpaquePointer? {
        guard let entry = entries.first(where: { $0.id == id }) else { return nil }
        // The number of TLS_AES_128_GCM_SHA256 (RFC 8446, appendix B.4).
        let suite: [UInt8] = [0x13, 0x01]
        guard let cipher = SSL_CIPHER_find(ssl, suite), let session = SSL_SESSION_new() else {
            return nil
        }
        let isSet = entry.secret.withUnsafeBytes { secret in
            SSL_SESSION_set1_master_key(
                session, secret.baseAddress?.assumingMemoryBound(to: UInt8.self), secret.count) == 1
                && SSL_SESSION_set_cipher(session, cipher) == 1
                && SSL_SESSION_set_protocol_version(session, TLS1_3_VERSION) == 1
        }
        guard isSet else {
            SSL_SESSION_free(session)
            return nil
        }
        return session
    }

    private static func identity(_ id: UInt32) -> [UInt8] {
        Array((identityPrefix + id.hexText).utf8)
    }
}
