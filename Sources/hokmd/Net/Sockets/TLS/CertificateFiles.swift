internal import COpenSSL
internal import Glibc
internal import Keys
internal import Platform
internal import Synchronization

/// The files of a certificate with its chain, and of its private key.
public struct CertificateFiles: Hashable, Sendable {
    public var certificate: String
    public var key: String

    public init(certificate: String, key: String) {
        self.certificate = certificate
        self.key = key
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

    fileprivate var stamps: [FileStamp?] { [FileStamp(certificate), FileStamp(key)] }
}

/// The player port's current certificates, which can be replaced at run time.
///
/// Event loops read `context` for each accepted connection. The methods that read files must not
/// run on an event loop.
public final class TLSCertificates: Sendable {
    private struct State {
        var context: TLSContext
        var stamps: [FileStamp?]
    }

    private let files: [CertificateFiles]
    private let tickets: TicketKeys
    private let state: Mutex<State>

    /// - Parameter files: at least one pair. Several pairs must have keys of different types (RSA,
    ///   ECDSA).
    public init(_ files: [CertificateFiles], tickets: TicketKeys) throws(TLSError) {
        precondition(!files.isEmpty, "at least one certificate is required")
        self.files = files
        self.tickets = tickets
        let stamps = files.flatMap(\.stamps)
        let context = try TLSContext.players(certificates: files, tickets: tickets)
        state = Mutex(State(context: context, stamps: stamps))
    }

    public var context: TLSContext { state.withLock { $0.context } }

    /// How long the current certificate is valid.
    public var validity: CertificateValidity? { context.validity }

    /// Reads the files again. If there is an error, the previous certificates stay in use.
    public func reload() throws(TLSError) {
        try replace(stamps: files.flatMap(\.stamps))
    }

    /// Reads the files again if they have changed since the last attempt.
    ///
    /// - Returns: whether new certificates are in use.
    public func reloadIfChanged() throws(TLSError) -> Bool {
        let stamps = files.flatMap(\.stamps)
        guard state.withLock({ $0.stamps != stamps }) else { return false }
        try replace(stamps: stamps)
        return true
    }

    /// The stamps must be taken before the files are read, so that a change during the reading is
    /// noticed the next time.
    private func replace(stamps: [FileStamp?]) throws(TLSError) {
        state.withLock { $0.stamps = stamps }
        let context = try TLSContext.players(certificates: files, tickets: tickets)
        state.withLock { $0.context = context }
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
