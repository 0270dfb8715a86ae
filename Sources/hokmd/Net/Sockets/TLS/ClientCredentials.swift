internal import COpenSSL

/// The authorities that a client trusts, and its own certificate, for the `SSL_CTX` that libcurl makes for each
/// connection. libcurl would parse the system's authorities each time, which costs far more than a request.
// `@unchecked` is safe: OpenSSL counts references atomically and locks a store, and nothing here changes
// after `init`.
package final class ClientCredentials: @unchecked Sendable {
    private let identity: CertificateChain?
    private let authorities: OpaquePointer?

    /// Reads the files, which blocks.
    ///
    /// - Parameter authorityFile: a PEM file with the only trusted authorities. The default is the system's
    ///   authorities, or the file that the variable `SSL_CERT_FILE` names.
    package init(authorityFile: String?, identity: CertificateFiles?) throws(TLSError) {
        self.identity = try identity.map(CertificateChain.init)
        authorities = X509_STORE_new()
        defer { ErrorQueue.clear() }
        guard let authorityFile else {
            X509_STORE_set_default_paths(authorities)
            return
        }
        for authority in try PEMFile(authorityFile).certificates() {
            X509_STORE_add_cert(authorities, authority.pointer)
        }
        // The file may hold an intermediate authority, as in some Kubernetes clusters.
        X509_STORE_set_flags(authorities, UInt(X509_V_FLAG_PARTIAL_CHAIN))
    }

    deinit { X509_STORE_free(authorities) }

    package func load(into context: OpaquePointer) throws(TLSError) {
        SSL_CTX_set_security_level(context, TLSContext.securityLevel)
        guard SSL_CTX_set_cipher_list(context, TLSContext.ciphers) == 1,
            hokmd_SSL_CTX_set1_verify_cert_store(context, authorities) == 1
        else { throw .setUp(ErrorQueue.drain()) }
        try identity?.load(into: context)
    }
}
