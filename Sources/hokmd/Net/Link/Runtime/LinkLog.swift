internal import Core
internal import Logging

/// Writes the log lines about a hub's links.
struct LinkLog {
    let logger: Logger
    /// The names of the members. A link that fails has no hello with its name.
    var names: [NodeID: String] = [:]
    private var throttle = LogThrottle<String>()

    init(logger: Logger) { self.logger = logger }

    func up(_ link: Link) {
        logger.info(
            "link up",
            metadata: [
                "node": "\(link.peer.name)", "instance": "\(link.peer.instance)",
                "direction": "\(link.direction.rawValue)", "loop": "\(link.peer.loop)",
                "view": "\(link.peer.view)", "version": "\(link.version)",
            ])
    }

    func down(_ link: Link, _ ending: LinkEnding) {
        logger.notice(
            "link down",
            metadata: [
                "node": "\(link.peer.name)", "direction": "\(link.direction.rawValue)",
                "reason": "\(ending)",
            ])
    }

    /// Logs a connection that ended before its link was established.
    mutating func failed(_ connection: LinkConnection, _ ending: LinkEnding, now: Instant) {
        // The TLS loop has already logged its errors, with the peer's address.
        if case .tls = ending { return }
        let (event, peer) =
            switch connection.role {
            case .accepted: ("link refused", connection.peerAddress)
            case .dialled(let node): ("link failed", names[node] ?? node.description)
            }
        guard let suppressed = throttle.admit("\(peer) \(ending)", now: now) else { return }
        logger.info(
            "\(event)",
            metadata: [
                "peer": "\(peer)", "reason": "\(ending)", "suppressed": "\(suppressed)",
            ])
    }
}
