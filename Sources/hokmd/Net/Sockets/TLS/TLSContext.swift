internal import COpenSSL

/// The TLS settings that all connections of one kind share: OpenSSL's `SSL_CTX`.
///
/// A context never changes after its creation, and all threads may use it. Each connection keeps
/// the context that it started with.
public final class TLSContext: @unchecked Sendable {
    // `@unchecked` is safe: OpenSSL counts references to an SSL_CTX atomically, and nothing here
    // changes after `init`.
    let pointer: OpaquePointer
    let role: Role

    enum Role {
        /// Accepts players' connections.
        case players(TicketKeys)
        /// Accepts links from other nodes.
        case accepting(LinkKeys)
        /// Dials links to other nodes.
        case dialling(LinkKeys)
        /// Connects as a client to a server that has a certificate.
        case client

        var keys: LinkKeys? {
            switch self {
            case .players, .client: nil
            case .accepting(let keys), .dialling(let keys): keys
            }
        }
    }

    /// The "intermediate" list of Mozilla's Server Side TLS 5.7 without the suites for finite-field
    /// Diffie-Hellman. Clients that support its AEAD suites also support one of the curves below.
    static let ciphers = [
        "ECDHE-ECDSA-AES128-GCM-SHA256", "ECDHE-RSA-AES128-GCM-SHA256",
        "ECDHE-ECDSA-AES256-GCM-SHA384", "ECDHE-RSA-AES256-GCM-SHA384",
        "ECDHE-ECDSA-CHACHA20-POLY1305", "ECDHE-RSA-CHACHA20-POLY1305",
    ].joined(separator: ":")
    private static let suites =
        "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256"
    /// The library's own groups, with the post-quantum ones, but without those that Mozilla's
    /// profile does not allow. Only OpenSSL 3.5 and later understand this form.
    private static let groups = "DEFAULT:-?X448:-?secp521r1:-?ffdhe2048:-?ffdhe3072"
    /// What remains of the default groups of earlier versions, which have no post-quantum ones.
    private static let classicGroups = "X25519:P-256:P-384"
    /// The only cipher suite of links. A pre-shared key is bound to a hash, so both sides must know
    /// the suite.
    private static let linkSuite = "TLS_AES_128_GCM_SHA256"
    /// Requires 112 bits of security: no SHA-1 and no RSA keys below 2,048 bits, even if
    /// openssl.cnf allows them.
    static let securityLevel: Int32 = 2

    /// Creates the context of the player port: TLS 1.3 and 1.2, HTTP/1.1, and for TLS 1.3 session
    /// tickets that every balancer accepts.
    ///
    /// - Parameter certificates: pairs with keys of different types. Each client gets one that it
    ///   supports.
    public static func players(
        certificates: [CertificateFiles], tickets: TicketKeys
    ) throws(TLSError) -> TLSContext {
        let context = try TLSContext(role: .players(tickets), oldest: TLS1_2_VERSION)
        try context.require(SSL_CTX_set_cipher_list(context.pointer, ciphers) == 1)
        try context.require(SSL_CTX_set_ciphersuites(context.pointer, suites) == 1)
        // Many clients offer AES-256 first, whose handshake is slower: processors have instructions
        // for SHA-256, but not for SHA-384. A client that prefers ChaCha20 lacks those for AES.
        SSL_CTX_set_options(
            context.pointer,
            hokmd_SSL_OP_CIPHER_SERVER_PREFERENCE() | hokmd_SSL_OP_PRIORITIZE_CHACHA())
        // Tickets are valid for all contexts with the same session ID context.
        let name = Array("hokmd".utf8)
        try context.require(
            SSL_CTX_set_session_id_context(context.pointer, name, UInt32(name.count)) == 1)
        SSL_CTX_set_timeout(context.pointer, TicketKeys.lifetimeSeconds)
        try context.require(SSL_CTX_set_num_tickets(context.pointer, 1) == 1)
        try context.require(
            SSL_CTX_set_tlsext_ticket_key_evp_cb(context.pointer, TLSCallbacks.ticket) == 1)
        SSL_CTX_set_cert_cb(context.pointer, TLSCallbacks.versionChosen, nil)
        SSL_CTX_set_alpn_select_cb(context.pointer, TLSCallbacks.applicationProtocol, nil)
        for pair in certificates { try CertificateChain(pair).load(into: context.pointer) }
        return context
    }

    /// Creates the context of a client: TLS 1.3 and 1.2.
    ///
    /// - Parameter verifies: whether the server's certificate must be valid for its name and signed by an
    ///   authority of the system, or of the file that the variable `SSL_CERT_FILE` names.
    public static func client(verifies: Bool) throws(TLSError) -> TLSContext {
        let context = try TLSContext(role: .client, oldest: TLS1_2_VERSION)
        try context.require(SSL_CTX_set_cipher_list(context.pointer, ciphers) == 1)
        try context.require(SSL_CTX_set_ciphersuites(context.pointer, suites) == 1)
        try context.require(SSL_CTX_set_default_verify_paths(context.pointer) == 1)
        SSL_CTX_set_verify(context.pointer, verifies ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, nil)
        return context
    }

    /// Creates the context for incoming links: TLS 1.3 with a pre-shared key and (EC)DHE, without
    /// certificates.
    public static func accepting(_ keys: LinkKeys) throws(TLSError) -> TLSContext {
        let context = try link(.accepting(keys))
        SSL_CTX_set_psk_find_session_callback(context.pointer, TLSCallbacks.findSession)
        return context
    }

    /// Creates the context for outgoing links.
    public static func dialling(_ keys: LinkKeys) throws(TLSError) -> TLSContext {
        let context = try link(.dialling(keys))
        // Refuse a peer that answers with a certificate instead of the key, because no authority is
        // trusted.
        SSL_CTX_set_verify(context.pointer, SSL_VERIFY_PEER, nil)
        SSL_CTX_set_psk_use_session_callback(context.pointer, TLSCallbacks.useSession)
        return context
    }

    private static func link(_ role: Role) throws(TLSError) -> TLSContext {
        let context = try TLSContext(role: role, oldest: TLS1_3_VERSION)
        try context.require(SSL_CTX_set_ciphersuites(context.pointer, linkSuite) == 1)
        SSL_CTX_set_options(context.pointer, hokmd_SSL_OP_NO_TICKET())
        try context.require(SSL_CTX_set_num_tickets(context.pointer, 0) == 1)
        return context
    }

    private init(role: Role, oldest: Int32) throws(TLSError) {
        ErrorQueue.clear()
        guard let pointer = SSL_CTX_new(TLS_method()) else { throw .setUp(ErrorQueue.drain()) }
        self.pointer = pointer
        self.role = role
        SSL_CTX_set_ex_data(pointer, 0, Unmanaged.passUnretained(self).toOpaque())
        SSL_CTX_set_security_level(pointer, Self.securityLevel)
        try require(hokmd_SSL_CTX_set_min_proto_version(pointer, oldest) == 1)
        try require(hokmd_SSL_CTX_set_max_proto_version(pointer, TLS1_3_VERSION) == 1)
        if hokmd_SSL_CTX_set1_groups_list(pointer, Self.groups) != 1 {
            ErrorQueue.clear()
            try require(hokmd_SSL_CTX_set1_groups_list(pointer, Self.classicGroups) == 1)
        }
        // Tickets and pre-shared keys need a key exchange too, even if openssl.cnf waives it.
        SSL_CTX_clear_options(pointer, hokmd_SSL_OP_ALLOW_NO_DHE_KEX())
        // Many peers close without close_notify. This is safe here, because frames contain their
        // own length.
        SSL_CTX_set_options(
            pointer,
            hokmd_SSL_OP_NO_COMPRESSION() | hokmd_SSL_OP_NO_RENEGOTIATION()
                | hokmd_SSL_OP_IGNORE_UNEXPECTED_EOF())
        hokmd_SSL_CTX_set_mode(pointer, Int(SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER))
        // Idle connections release their buffers, which would be most of their memory. Links are few and busy.
        if role.keys == nil { hokmd_SSL_CTX_set_mode(pointer, Int(SSL_MODE_RELEASE_BUFFERS)) }
        // OpenSSL takes a record's header and body with one read.
        SSL_CTX_ctrl(pointer, SSL_CTRL_SET_READ_AHEAD, 1, nil)
        hokmd_SSL_CTX_set_session_cache_off(pointer)
        // Disable 0-RTT, because its data can be replayed. A client may still send some with another server's
        // ticket, and OpenSSL then skips up to 16 KiB (RFC 8446, section 4.2.10).
        try require(SSL_CTX_set_max_early_data(pointer, 0) == 1)
    }

    deinit { SSL_CTX_free(pointer) }

    /// How long the context's certificate is valid; `nil` if it has none.
    var validity: CertificateValidity? {
        SSL_CTX_get0_certificate(pointer).flatMap(CertificateValidity.init)
    }

    private func require(_ isDone: Bool) throws(TLSError) {
        guard isDone else { throw .setUp(ErrorQueue.drain()) }
    }
}
