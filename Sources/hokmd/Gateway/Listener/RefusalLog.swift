internal import Core
internal import Gossip
internal import Link
internal import Logging
internal import Synchronization

/// Logs refused connections if a setting of this node, or of the proxy in front of it, can prevent
/// the refusal. All other refusals are only counted.
final class RefusalLog: Sendable {
    /// The text of the log line, which tells the operator what to change.
    enum Reason: String {
        case origin =
            "connection refused: pages of this origin may not connect; add it to allow-origin, or have the proxy pass Host on"
        case noUpgrade =
            "connection refused: the proxy must pass the headers Upgrade and Connection on"
        case untrustedProxyHeader =
            "connection refused: PROXY protocol is accepted from proxy-protocol-from only"
        case unwantedProxyHeader =
            "connection refused: a PROXY protocol header came, and proxy-protocol is never"
        case noProxyHeader =
            "connection refused: no PROXY protocol header came, and proxy-protocol is required"
        case badProxyHeader = "connection refused: the PROXY protocol header is malformed"
    }

    private let logger: Logger
    /// Limits each reason to one line per interval, however many connections are refused.
    private let throttle = Mutex(LogThrottle())

    init(_ logger: Logger) {
        self.logger = logger
    }

    func log(_ reason: Reason, from peer: Address?, now: Instant, _ metadata: Logger.Metadata = [:])
    {
        let suppressed = throttle.withLock { $0.admit(reason.rawValue, now: now) }
        guard let suppressed else { return }
        var metadata = metadata
        metadata["peer"] = "\(peer?.host ?? "unknown")"
        metadata["suppressed"] = "\(suppressed)"
        logger.warning("\(reason.rawValue)", metadata: metadata)
    }
}
