import COpenSSL
import Keys
import Link
import Sockets
import Testing

/// The player port's TLS against OpenSSL's client.
@Suite struct OpenSSLClientTests {
    private let context: TLSContext

    init() async throws {
        let folder = try Certificates()
        try await folder.make("ec")
        defer { withExtendedLifetime(folder) {} }
        context = try .players(
            certificates: [
                CertificateFiles(certificate: folder.path("ec.pem"), key: folder.path("ec.key"))
            ],
            tickets: TicketKeys(keyring: Keyring(primary: key(1)), day: 20_000))
    }

    private func exchange(_ text: String, _ client: OpenSSLClient, inPiecesOf size: Int = 1 << 16)
        throws
    {
        let before = client.serverLog.text
        try client.send(text, inPiecesOf: size)
        #expect(client.serverLog.text == before + text)
        client.server.send(text)
        #expect(try client.receive() == text)
    }

    @Test(arguments: [
        "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256",
    ])
    func `each suite carries data through key updates until close_notify`(suite: String) throws {
        let client = try OpenSSLClient(context) {
            SSL_set_ciphersuites($0, suite)
            SSL_set_block_padding($0, 64)
        }
        try exchange("with the handshake", client)
        for number in 0..<300 { try exchange("\(number)", client) }
        SSL_key_update(client.ssl, SSL_KEY_UPDATE_NOT_REQUESTED)
        try exchange("byte by byte", client, inPiecesOf: 1)
        #expect(client.keyUpdates == 0)
        SSL_key_update(client.ssl, SSL_KEY_UPDATE_REQUESTED)
        try exchange(String(repeating: "long ", count: 20_000), client, inPiecesOf: 5_000)
        #expect(client.keyUpdates == 1)
        SSL_shutdown(client.ssl)
        try client.flush()
        #expect(try client.receive() == "")
        #expect(SSL_get_shutdown(client.ssl) & SSL_RECEIVED_SHUTDOWN != 0)
        #expect(client.serverLog.error == nil)
    }

    @Test(arguments: [
        ("TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256"),
        ("TLS_CHACHA20_POLY1305_SHA256:TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"),
    ])
    func `a client gets AES-128 unless it prefers ChaCha20`(preferred: String, suite: String)
        throws
    {
        let client = try OpenSSLClient(context) {
            SSL_set_ciphersuites($0, preferred + ":TLS_AES_128_GCM_SHA256")
        }
        try exchange("hello", client)
        #expect(String(cString: SSL_CIPHER_get_name(SSL_get_current_cipher(client.ssl))) == suite)
    }

    @Test func `a resumed session and a repeated hello carry data`() throws {
        let first = try OpenSSLClient(context) { ssl in
            _ = "X448:P-256".withCString {
                SSL_ctrl(ssl, SSL_CTRL_SET_GROUPS_LIST, 0, UnsafeMutableRawPointer(mutating: $0))
            }
        }
        try exchange("first", first)
        let second = try OpenSSLClient(context) { SSL_set_session($0, SSL_get_session(first.ssl)) }
        try exchange("second", second)
        #expect(second.serverLog.done?.isResumed == true)
    }

    @Test func `early data with another server's ticket is skipped`() throws {
        let first = try OpenSSLClient(context)
        try exchange("first", first)
        let session = SSL_get_session(first.ssl)
        SSL_SESSION_set_max_early_data(session, 16_384)
        let second = try OpenSSLClient(context) { ssl in
            SSL_set_session(ssl, session)
            SSL_set_connect_state(ssl)
            var count = 0
            #expect(SSL_write_early_data(ssl, "early", 5, &count) == 1)
        }
        #expect(SSL_get_early_data_status(second.ssl) == SSL_EARLY_DATA_REJECTED)
        try exchange("second", second)
        #expect(second.serverLog.text == "second")
    }

    @Test func `a client gets the library's best group, a post-quantum one from OpenSSL 3.5`()
        throws
    {
        // Browsers send both key shares. The machine's openssl.cnf must not choose them.
        let isNew = OpenSSL_version_num() >= 0x3050_0000
        let client = try OpenSSLClient(context) { ssl in
            _ = (isNew ? "*X25519MLKEM768:*X25519" : "X25519").withCString {
                SSL_ctrl(ssl, SSL_CTRL_SET_GROUPS_LIST, 0, UnsafeMutableRawPointer(mutating: $0))
            }
        }
        try exchange("hello", client)
        let group = SSL_ctrl(client.ssl, SSL_CTRL_GET_NEGOTIATED_GROUP, 0, nil)
        let name = String(cString: SSL_group_to_name(client.ssl, Int32(group))).uppercased()
        #expect(name == (isNew ? "X25519MLKEM768" : "X25519"))
    }

    @Test func `TLS 1.2 and short records carry data`() throws {
        for client in [
            try OpenSSLClient(context) {
                SSL_ctrl($0, SSL_CTRL_SET_MAX_PROTO_VERSION, Int(TLS1_2_VERSION), nil)
            },
            try OpenSSLClient(context) { SSL_set_tlsext_max_fragment_length($0, 1) },
        ] {
            try exchange(String(repeating: "x", count: 2_000), client)
        }
    }
}
