internal import COpenSSL
internal import Glibc
internal import Keys
internal import Synchronization

/// The files of a certificate with its chain, and of its private key.
public struct CertificateFiles: Hashable, Sendable {
    public struct Contents: Hashable, Sendable {
        public let certificate: [UInt8]
        public let key: [UInt8]

        public init(certificate: [UInt8], key: [UInt8]) {
            self.certificate = certificate
            self.key = key
        }
    }

    public var certificate: String
    public var key: String
    /// With them, no file is read, and the paths only name the files in errors.
    public var contents: Contents?

    public init(certificate: String, key: String, contents: Contents? = nil) {
        self.certificate = certificate
        self.key = key
        self.contents = contents
    }

    /// Reads both files, which blocks.
    public func read() throws(TLSError) -> Contents {
        Contents(certificate: try PEMFile.read(certificate), key: try PEMFile.read(key))
    }

    /// Whether both certificates are valid, and have the same host names.
    public func hasSameNames(as other: CertificateFiles) -> Bool {
        guard let names = (try? CertificateChain(self))?.hostNames else { return false }
        return names == (try? CertificateChain(other))?.hostNames
    }

    /// What an operator should correct in files that can be used; `nil` if there is nothing.
    public var warning: String? { (try? CertificateChain(self))?.warning }

    /// Loads both files in the same way as the player port does and returns how long the
    /// certificate is valid.
    ///
    /// - Returns: `nil` if the certificate's dates are invalid.
    public func validity() throws(TLSError) -> CertificateValidity? {
        guard let key = Key.generate() else { throw .setUp("there is no locked memory for keys") }
        let tickets = TicketKeys(keyring: Keyring(primary: key), day: 0)
        return try TLSContext.players(certificates: [self], tickets: tickets).validity
    }
}

/// The player port's current certificates, which can be replaced at run time.
///
/// Event loops read `context` for each accepted connection. The other methods must not run on an event loop.
public final class TLSCertificates: Sendable {
    private let tickets: TicketKeys
    private let state: Mutex<TLSContext>

    /// - Parameter files: at least one pair. Several pairs must have keys of different types (RSA,
    ///   ECDSA).
    public init(_ files: [CertificateFiles], tickets: TicketKeys) throws(TLSError) {
        precondition(!files.isEmpty, "at least one certificate is required")
        self.tickets = tickets
        state = Mutex(try TLSContext.players(certificates: files, tickets: tickets))
    }

    public var context: TLSContext { state.withLock { $0 } }

    /// How long the current certificate is valid.
    public var validity: CertificateValidity? { context.validity }

    /// If there is an error, the previous certificates stay in use.
    public func replace(by files: [CertificateFiles]) throws(TLSError) {
        let context = try TLSContext.players(certificates: files, tickets: tickets)
        state.withLock { $0 = context }
    }
}

/// The period in which a certificate is valid, in seconds since 1970.
public struct CertificateValidity: Equatable, Sendable {
    public var from: Int64
    public var until: Int64

    public init(from: Int64, until: Int64) {
        self.from = from
        self.until = until
    }

    /// Returns `nil` if the certificate's dates are invalid.
    init?(_ certificate: OpaquePointer) {
        guard let from = Self.seconds(X509_get0_notBefore(certificate)),
            let until = Self.seconds(X509_get0_notAfter(certificate))
        else { return nil }
        self.from = from
        self.until = until
    }

    private static func seconds(_ time: UnsafePointer<ASN1_TIME>?) -> Int64? {
        var parts = tm()
        guard let time, ASN1_TIME_to_tm(time, &parts) == 1 else { return nil }
        return Int64(timegm(&parts))
    }
}
