internal import Logging
internal import PlayerProtocol
internal import Sockets

/// Holds the players of one event loop while they are between two processes. Used on that loop only.
///
/// The old process fills it with `suspend` and the new one with `adopt`. Then one of the two calls
/// `resume`, and the other `abandon`.
final class PlayerTransfer {
    private let loop: ConnectionLoop
    private let sessions: PlayerSessions
    private let admission: Admission
    /// Shared by the adopted connections, also if this process is configured without TLS.
    private var tls: TLSLoop?
    private var held: [(socket: StreamSocket, player: SavedPlayer)] = []

    init(loop: ConnectionLoop, sessions: PlayerSessions, admission: Admission) {
        self.loop = loop
        self.sessions = sessions
        self.admission = admission
    }

    private var connections: [WebSocketConnection] {
        loop.connections.compactMap { $0 as? WebSocketConnection }
    }

    /// Whether a later `suspend` may find players, such as those who are in their handshake now.
    var mayFindMore: Bool { loop.channels > connections.count(where: \.isBoundToProcess) }

    /// Stops all connections that another process can continue.
    func suspend() -> [SavedPlayer] {
        for connection in connections {
            if let handler = connection.owner as? WebSocketHandler<PlayerSession> {
                guard let session = sessions.saved(handler.session.id),
                    case (let socket, var player)? = handler.suspend()
                else { continue }
                player.session = session
                player.usage = handler.session.monitor.phase
                player.isInOthersRoom = handler.session.monitor.isInOthersRoom
                sessions.suspend(session.id)
                held.append((socket, player))
            } else if let handler = connection.owner as? WebSocketHandler<EchoSession> {
                if let suspended = handler.suspend() { held.append(suspended) }
            } else {
                connection.isBoundToProcess = true
            }
        }
        return held.map(\.player)
    }

    /// Prepares connections of another process, without any I/O on them.
    func adopt(_ players: [SavedPlayer], log: Logger) throws {
        let tls = self.tls ?? TLSLoop(eventLoop: loop.eventLoop, usesOwnRecords: true, logger: log)
        self.tls = tls
        // After an error it goes on, so that `abandon` closes every descriptor.
        var failure: (any Error)?
        for player in players {
            do {
                let socket = try StreamSocket(adopting: player.socket, on: loop.eventLoop, tls: tls)
                let origin = player.address.map { Admission.Origin($0) }
                let decision = admission.adopt(origin)
                loop.channelBegan()
                socket.onClose = { [admission, loop] in
                    admission.ended(origin, decision: decision)
                    loop.channelEnded()
                }
                socket.readBytesMax = loop.limits.readBytesMax
                held.append((socket, player))
            } catch { failure = error }
        }
        if let failure { throw failure }
    }

    /// Continues the held connections in this process.
    func resume() {
        release { socket, player in
            let peer = WebSocketConnection.Peer(address: player.address)
            let now = loop.now
            guard let saved = player.session else {
                return WebSocketHandler(EchoSession(), loop: loop, peer: peer, now: now)
                    .resume(socket, as: player)
            }
            let session = sessions.session(saved.id, for: player.address)
            session.monitor.setUser(saved.profile.user)
            session.monitor.phase = player.usage
            session.monitor.isInOthersRoom = player.isInOthersRoom
            WebSocketHandler(session, loop: loop, peer: peer, now: now).resume(
                socket, as: player)
            sessions.restore(saved)
        }
    }

    /// Leaves the held connections to the other process.
    func abandon() { release { socket, _ in socket.abandon() } }

    private func release(_ body: (StreamSocket, SavedPlayer) -> Void) {
        for (socket, player) in held {
            player.socket.wipe()
            body(socket, player)
        }
        held = []
    }

    /// Ends the HTTP connections, so that their next requests reach the new process.
    ///
    /// - Returns: the number of players who remain.
    func dismissAllButPlayers() -> Int {
        let now = loop.now
        for connection in loop.connections where !connection.isPlayer {
            connection.leave(.serviceRestart, at: now, now: now)
        }
        return connections.count(where: \.isOpen)
    }
}
