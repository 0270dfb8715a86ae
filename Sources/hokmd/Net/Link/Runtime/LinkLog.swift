internal import Core
internal import Logging
internal import Synchronization

/// Writes the log lines about a hub's links. Two nodes have a link for each event loop, direction and purpose,
/// so only the first line of a kind about a peer has its level. The others are for debugging.
struct LinkLog {
    let logger: Logger
    /// The names of the members. A link that fails has no hello with its name.
    var names: [NodeID: String] = [:]
    private let throttle: LinkLogThrottle

    init(logger: Logger, throttle: LinkLogThrottle) {
        self.logger = logger
        self.throttle = throttle
    }

    func up(_ link: Link, now: Instant) {
        let fields: Logger.Metadata = [
            "instance": "\(link.peer.instance)", "view": "\(link.peer.view)",
            "version": "\(link.version)",
        ]
        write("link up", .info, about: link, fields, now: now)
    }

    func down(_ link: Link, _ ending: LinkEnding, now: Instant) {
        write("link down", .notice, about: link, ["reason": "\(ending)"], now: now)
    }

    /// Logs a connection that ended before its link was established.
    func failed(_ connection: LinkConnection, _ ending: LinkEnding, now: Instant) {
        // The TLS loop has already logged its errors, with the peer's address.
        if case .tls = ending { return }
        let (event, peer) =
            switch connection.role {
            case .accepted: ("link refused", connection.peerAddress)
            case .dialled(let node): ("link failed", names[node] ?? node.description)
            }
        let suppressed = throttle.state.withLock {
            $0.suppresses("link down \(peer)", now: now)
                ? nil : $0.admit("\(peer) \(ending)", now: now)
        }
        guard let suppressed else { return }
        logger.info(
            "\(event)",
            metadata: ["peer": "\(peer)", "reason": "\(ending)", "suppressed": "\(suppressed)"])
    }

    private func write(
        _ event: String, _ level: Logger.Level, about link: Link, _ fields: Logger.Metadata,
        now: Instant
    ) {
        let isFirst =
            throttle.state.withLock { $0.admit("\(event) \(link.peer.name)", now: now) } != nil
        var fields = fields
        fields["node"] = "\(link.peer.name)"
        fields["direction"] = "\(link.direction.rawValue)"
        logger.log(level: isFirst ? level : .debug, "\(event)", metadata: fields)
    }
}

/// The throttle that the `LinkLog`s of all hubs of a node share.
public final class LinkLogThrottle: Sendable {
    /// Enough for the lines about all members of a large cluster.
    fileprivate let state = Mutex(LogThrottle<String>(kindsMax: 1_024))

    public init() {}
}
