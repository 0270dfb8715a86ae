internal import COpenSSL
internal import Glibc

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
