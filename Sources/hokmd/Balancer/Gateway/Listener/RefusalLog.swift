internal import Core
internal import Logging
internal import Synchronization

/// Logs what the player port refuses.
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
        case connections =
            "connection refused: this node is full; add a balancer, or raise connections-max and the limit of open files"
        case overload =
            "request refused: this node is overloaded; add a balancer, or give it more CPU"
        case address =
            "connection refused: too many connections from one address; raise connections-per-address-max, or name the proxy in proxy-protocol-from"
        case untrustedProxy =
            "connection refused: too many connections from one address, which X-Forwarded-For shows to forward for others; if it is your load balancer's, add it to proxy-protocol-from"
        case site =
            "connection refused: too many connections from one IPv6 /48; raise connections-per-address-max"
        case rooms =
            "request refused: too many rooms from one address; see rooms-per-address-max, or if it is a proxy's, proxy-protocol-from"
        case wrongCodes =
            "request refused: too many wrong codes from one address; see wrong-codes-per-address-max, or if it is a proxy's, proxy-protocol-from"
        case headTooLarge = "request refused: its headers are too large, probably the cookies"

        case headTimeout = "request refused: it did not arrive in time"
        case badRequest = "request refused: it is not valid HTTP/1.1"
        case badUpgrade = "request refused: it is no valid WebSocket handshake"
        case reports = "request refused: too many reports from one address"
        case word = "request refused: the word filter lists a word of the name or text"
        case pipelining = "connection closed: too many pipelined requests"
        case messages = "connection closed: too many messages"
        case frames = "connection closed: too many pings, pongs or fragments"
        case badFrame = "connection closed: a frame is invalid or too large"
        case slowReader = "connection closed: the client reads too slowly"
        case idle = "connection closed: the client asked for no seat"

        /// A refusal is a warning if a setting of the node, the proxy or the site can prevent it.
        var level: Logger.Level {
            switch self {
            case .origin, .noUpgrade, .untrustedProxyHeader, .unwantedProxyHeader, .noProxyHeader,
                .badProxyHeader, .connections, .address, .untrustedProxy, .site, .rooms,
                .wrongCodes, .headTooLarge,
                .overload:
                .warning
            case .headTimeout, .badRequest, .badUpgrade, .reports, .word, .pipelining,
                .messages, .frames, .badFrame, .slowReader, .idle:
                .info
            }
        }
    }

    let logger: Logger
    /// Limits each reason to one line per interval, however many connections are refused.
    private let throttle = Mutex(LogThrottle<String>())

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
        logger.log(level: reason.level, "\(reason.rawValue)", metadata: metadata)
    }
}
