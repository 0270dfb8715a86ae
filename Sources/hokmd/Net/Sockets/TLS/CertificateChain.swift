internal import COpenSSL

/// An X.509 certificate: OpenSSL's `X509`.
final class Certificate {
    let pointer: OpaquePointer

    init(taking pointer: OpaquePointer) { self.pointer = pointer }

    deinit { X509_free(pointer) }

    func isIssued(by issuer: Certificate) -> Bool {
        X509_check_issued(issuer.pointer, pointer) == X509_V_OK
    }
}

/// A private key with its certificate and that one's issuers, in the order in which TLS sends them
/// (RFC 5246, section 7.4.2). The order in the file does not matter.
final class CertificateChain {
    private let files: CertificateFiles
    private let key: OpaquePointer
    private let own: Certificate
    private let issuers: [Certificate]
    private let wasReordered: Bool

    init(_ files: CertificateFiles) throws(TLSError) {
        var found: [Certificate] = []
        for next in try PEMFile(files.certificate, content: files.contents?.certificate)
            .certificates()
        where !found.contains(where: { X509_cmp($0.pointer, next.pointer) == 0 }) {
            found.append(next)
        }
        let key = try PEMFile(files.key, content: files.contents?.key).privateKey()
        defer { ErrorQueue.clear() }
        guard let own = found.first(where: { X509_check_private_key($0.pointer, key) == 1 }) else {
            EVP_PKEY_free(key)
            throw Self.mismatch(files, found)
        }
        var chain = [own]
        var rest = found.filter { $0 !== own }
        while let last = chain.last, let index = rest.firstIndex(where: last.isIssued) {
            chain.append(rest.remove(at: index))
        }
        // The others may be cross-signed certificates for old clients.
        chain += rest
        self.files = files
        self.key = key
        self.own = own
        issuers = Array(chain.dropFirst())
        wasReordered = !chain.elementsEqual(found, by: ===)
    }

    deinit { EVP_PKEY_free(key) }

    private static func mismatch(_ files: CertificateFiles, _ found: [Certificate]) -> TLSError {
        // A self-signed certificate of a server is often marked as an authority too.
        if found.allSatisfy({ X509_check_ca($0.pointer) == 1 }),
            found.contains(where: { !$0.isIssued(by: $0) })
        {
            return .certificate(
                file: files.certificate,
                reason: "the chain has only authorities and lacks the certificate for \(files.key)")
        }
        return .certificate(
            file: files.key,
            reason: "key values mismatch: no certificate in \(files.certificate) has this key")
    }

    func load(into context: OpaquePointer) throws(TLSError) {
        guard SSL_CTX_use_certificate(context, own.pointer) == 1,
            issuers.allSatisfy({ hokmd_SSL_CTX_add1_chain_cert(context, $0.pointer) == 1 })
        else { throw .certificate(file: files.certificate, reason: ErrorQueue.drain()) }
        guard SSL_CTX_use_PrivateKey(context, key) == 1 else {
            throw .certificate(file: files.key, reason: ErrorQueue.drain())
        }
    }

    /// The encoded extension `subjectAltName`, which has the host names; nil without one.
    var hostNames: [UInt8]? {
        let index = X509_get_ext_by_NID(own.pointer, NID_subject_alt_name, -1)
        guard index >= 0, let data = X509_EXTENSION_get_data(X509_get_ext(own.pointer, index))
        else { return nil }
        let count = Int(ASN1_STRING_length(data))
        return Array(UnsafeBufferPointer(start: ASN1_STRING_get0_data(data), count: count))
    }

    /// What an operator should correct in the certificate's file, although it can be used.
    var warning: String? {
        // Public authorities name the address of their intermediate certificate in this extension.
        if X509_get_ext_by_NID(own.pointer, NID_info_access, -1) >= 0,
            !([own] + issuers).contains(where: own.isIssued)
        {
            return "the chain lacks the certificate's issuer, and many clients refuse that; "
                + "use the full chain"
        }
        guard wasReordered else { return nil }
        return "the chain is in the wrong order; hokmd sends the server's certificate first"
    }
}
