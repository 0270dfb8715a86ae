import Gossip
import Keys
import Logging
import Monitoring
import Sockets
import Synchronization

/// Loads the node's certificate for each port that needs it, and reloads all of them on SIGHUP.
final class Certificates: Sendable {
    private let keyring: Keyring
    private let timeScale: TimeScale
    private let counted: NodeMetrics
    private let log: Logger
    private let loaded = Mutex<[PlayerTLS]>([])

    init(keyring: Keyring, timeScale: TimeScale, counted: NodeMetrics, log: Logger) {
        self.keyring = keyring
        self.timeScale = timeScale
        self.counted = counted
        self.log = log
    }

    /// The validity period of the certificate in use; nil without TLS.
    var validity: CertificateValidity? { loaded.withLock { $0.last }?.validity }

    func load(_ files: CertificateFiles) throws(Failure) -> PlayerTLS {
        let tls = try PlayerTLS(
            files, keyring: keyring, timeScale: timeScale, counted: counted, log: log)
        loaded.withLock { $0.append(tls) }
        return tls
    }

    func reload() {
        for tls in loaded.withLock({ $0 }) { tls.reload() }
    }
}
