internal import COpenSSL
internal import NIOCore

/// Collects the traffic secrets of a handshake, so that a `RecordLayer` can continue the
/// connection. OpenSSL gives them out only as lines of its key log.
struct HandshakeSecrets {
    private let cipher: RecordCipher
    private var client: TrafficKeys?
    private var server: TrafficKeys?

    init(cipher: RecordCipher) {
        self.cipher = cipher
    }

    /// - Parameter line: a label, the client's random and the secret in hexadecimal.
    mutating func read(_ line: UnsafePointer<CChar>, of ssl: OpaquePointer) {
        func hasLabel(_ label: String) -> Bool { strncmp(line, label, label.utf8.count) == 0 }
        if hasLabel("CLIENT_TRAFFIC_SECRET_0 ") { client = Self.keys(in: line, of: ssl) }
        if hasLabel("SERVER_TRAFFIC_SECRET_0 ") { server = Self.keys(in: line, of: ssl) }
    }

    private static func keys(in line: UnsafePointer<CChar>, of ssl: OpaquePointer) -> TrafficKeys? {
        var count = 0
        guard let chosen = SSL_get_pending_cipher(ssl),
            let suite = RecordSuite(rawValue: SSL_CIPHER_get_protocol_id(chosen)),
            let space = strrchr(line, Int32(UInt8(ascii: " "))),
            let secret = OPENSSL_hexstr2buf(space + 1, &count)
        else { return nil }
        defer { CRYPTO_clear_free(secret, count, nil, 0) }
        return try? TrafficKeys(
            suite: suite, secret: UnsafeRawBufferPointer(start: secret, count: count))
    }

    /// Returns the record layer for a finished handshake, or `nil` if OpenSSL must keep the
    /// connection.
    ///
    /// A wrong count of the records that OpenSSL has sent would repeat a nonce. So the count is not
    /// assumed: decrypting its last records proves it.
    ///
    /// - Parameter tickets: the output of the handshake's last step.
    consuming func recordLayer(after ssl: OpaquePointer, tickets: ByteBuffer) -> RecordLayer? {
        guard let client, let server, tickets.readableBytes > 0, SSL_has_pending(ssl) == 0,
            !Self.wantsShortRecords(ssl)
        else { return nil }
        var rest = tickets
        var plaintext = ByteBuffer()
        while rest.readableBytes > 0 {
            guard (try? cipher.open(&rest, keys: server, into: &plaintext)) == .handshake else {
                return nil
            }
        }
        return RecordLayer(cipher: cipher, reading: client, writing: server)
    }

    /// Does the same for a link. It has no tickets, so OpenSSL has not used the keys yet.
    ///
    /// - Parameter output: the output of the handshake's last step. A client's is its Finished.
    consuming func linkRecordLayer(after ssl: OpaquePointer, output: ByteBuffer) -> RecordLayer? {
        guard let client, let server, SSL_has_pending(ssl) == 0 else { return nil }
        guard SSL_is_server(ssl) == 1 else {
            return RecordLayer(cipher: cipher, reading: server, writing: client)
        }
        guard output.readableBytes == 0 else { return nil }
        return RecordLayer(cipher: cipher, reading: client, writing: server)
    }

    /// Whether the client has negotiated a maximum fragment length (RFC 6066, section 4).
    private static func wantsShortRecords(_ ssl: OpaquePointer) -> Bool {
        let mode = Int32(SSL_SESSION_get_max_fragment_length(SSL_get_session(ssl)))
        return (TLSEXT_max_fragment_length_512...TLSEXT_max_fragment_length_4096).contains(mode)
    }
}
