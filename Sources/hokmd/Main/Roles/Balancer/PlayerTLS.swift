import Gateway
import Gossip
import Keys
import Logging
import Monitoring
import NIOCore
import Platform
import Sockets
import Synchronization

/// TLS for the player port, and for the admin port beyond loopback. The keys of session tickets change every day and with the cluster's keys.
final class PlayerTLS: Sendable {
    private struct State {
        var keyring: Keyring
        var day: UInt64
        var files: CertificateFiles
        /// One for each event loop that has accepted a connection.
        var loops: [ObjectIdentifier: NIOLoopBound<TLSLoop>] = [:]
    }

    private let certificates: TLSCertificates
    private let tickets: TicketKeys
    private let state: Mutex<State>
    private let limits: TLSLimits
    private let counted: NodeMetrics
    private let log: Logger

    /// - Throws: a `Failure` with the file and the reason if the certificate is invalid.
    init(
        _ files: CertificateFiles, keyring: Keyring, timeScale: TimeScale, counted: NodeMetrics,
        log: Logger
    ) throws(Failure) {
        let day = Self.today
        tickets = TicketKeys(keyring: keyring, day: day)
        do throws(TLSError) {
            certificates = try TLSCertificates([files], tickets: tickets)
        } catch { throw Failure(.badConfiguration, "\(error)") }
        state = Mutex(State(keyring: keyring, day: day, files: files))
        var limits = TLSLimits()
        limits.handshakeTimeMax = timeScale.duration(limits.handshakeTimeMax)
        self.limits = limits
        self.counted = counted
        self.log = log
        exportExpiry()
    }

    var validity: CertificateValidity? { certificates.validity }

    private func exportExpiry() {
        if let validity {
            counted.certificateExpires(at: validity.until)
        }
    }

    /// Creates the TLS handlers of a new connection, on its event loop.
    var secure: PlayerListener.Secure {
        { channel in
            [try TLSHandler(self.certificates.context, loop: self.loop(of: channel.eventLoop))]
        }
    }

    private func loop(of eventLoop: any EventLoop) -> TLSLoop {
        state.withLock { state in
            let id = ObjectIdentifier(eventLoop)
            if let loop = state.loops[id] { return loop }
            var limits = limits
            limits.yieldsToPlayers = true
            let loop = NIOLoopBound(
                TLSLoop(
                    eventLoop: eventLoop, limits: limits, logger: log
                ) { [counted] in
                    counted.tlsFailures.add()
                }, eventLoop: eventLoop)
            state.loops[id] = loop
            return loop
        }.value
    }

    /// Serves this certificate from now on. If it is invalid, the previous one stays in use.
    func use(_ files: CertificateFiles) throws(TLSError) {
        guard state.withLock({ $0.files.contents != files.contents }) else { return }
        try certificates.replace(by: [files])
        state.withLock { $0.files = files }
        exportExpiry()
        log.notice("certificate reloaded")
    }

    /// Follows the cluster's keys and the day with the keys of the tickets, until the returned function is called.
    func startRefreshing(_ gossip: GossipService, on eventLoop: any EventLoop)
        -> @Sendable () -> Void
    {
        let subscription = gossip.subscribe { [weak self] in self?.use($0.keyring) }
        let timer = eventLoop.scheduleRepeatedTask(
            initialDelay: Self.interval, delay: Self.interval
        ) {
            [weak self] _ in self?.followDay()
        }
        return { [self] in
            subscription.cancel()
            timer.cancel()
            // They would keep the stopped event loops, and their descriptors.
            state.withLock { $0.loops = [:] }
        }
    }

    private static let interval = TimeAmount.seconds(2)

    private func followDay() {
        let day = Self.today
        state.withLock { state in
            guard state.day != day else { return }
            state.day = day
            tickets.update(keyring: state.keyring, day: day)
        }
    }

    private func use(_ keyring: Keyring) {
        state.withLock { state in
            guard state.keyring != keyring else { return }
            state.keyring = keyring
            tickets.update(keyring: keyring, day: state.day)
        }
    }

    /// Days since 1970, UTC.
    private static var today: UInt64 { UInt64(max(0, SystemClock.seconds)) / 86_400 }
}
