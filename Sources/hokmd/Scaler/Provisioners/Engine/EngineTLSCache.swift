internal import Link
internal import NIOCore
internal import NIOPosix
internal import Sockets
internal import Synchronization

/// Keeps the TLS context for an engine, because loading the system's authorities costs far more
/// than a request.
final class EngineTLSCache: Sendable {
    let settings: EngineTLS
    private let cached = Mutex<(context: TLSContext, until: NIODeadline)?>(nil)

    /// Renewed certificates are in use after this time.
    private static let lifetime = TimeAmount.seconds(60)

    init(_ settings: EngineTLS) { self.settings = settings }

    func context() async throws(ProvisionerError) -> TLSContext {
        if let entry = cached.withLock({ $0 }), .now() < entry.until { return entry.context }
        do {
            let context = try await NIOThreadPool.singleton.runIfActive { [settings] in
                let identity = settings.certificateFile.map {
                    CertificateFiles(certificate: $0, key: settings.keyFile ?? $0)
                }
                return try TLSContext.client(
                    verifies: true, authorityFile: settings.authorityFile, identity: identity)
            }
            cached.withLock { $0 = (context, .now() + Self.lifetime) }
            return context
        } catch {
            throw .failed("\(error)")
        }
    }
}

/// How the scaler and an engine with an `https` address authenticate each other. The engine's
/// certificate is always verified.
struct EngineTLS: Equatable, Sendable {
    /// A PEM file with the only trusted authorities; nil for those of the system.
    var authorityFile: String?
    /// A PEM file with the scaler's certificate, for an engine that asks for one.
    var certificateFile: String?
    /// A PEM file with that certificate's key; nil if it is in `certificateFile`.
    var keyFile: String?
    /// The name that the engine's certificate must have; nil for the host of its address.
    var serverName: String?
}
