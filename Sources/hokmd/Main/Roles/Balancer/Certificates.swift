import Gossip
import Keys
import Logging
import Monitoring
import Sockets
import Synchronization

/// Loads the node's certificate for each port that needs it.
final class Certificates: Sendable {
    private let keyring: Keyring
    private let timeScale: TimeScale
    private let counted: NodeMetrics
    private let log: Logger
    /// A port that has closed leaves nothing behind.
    private let loaded = Mutex<[Loaded]>([])

    private struct Loaded { weak var tls: PlayerTLS? }

    init(keyring: Keyring, timeScale: TimeScale, counted: NodeMetrics, log: Logger) {
        self.keyring = keyring
        self.timeScale = timeScale
        self.counted = counted
        self.log = log
    }

    /// The validity period of the certificate in use that ends first; nil without TLS.
    var validity: CertificateValidity? {
        loaded.withLock { $0.compactMap(\.tls?.validity) }.min { $0.until < $1.until }
    }

    func load(_ files: CertificateFiles) throws(Failure) -> PlayerTLS {
        let tls = try PlayerTLS(
            files, keyring: keyring, timeScale: timeScale, counted: counted, log: log)
        loaded.withLock { $0 = $0.filter { $0.tls != nil } + [Loaded(tls: tls)] }
        return tls
    }
}
