import Core
import Game
import Gossip
import JSON
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// A player's session on a gateway. It resends unanswered inputs on every new connection to the
/// room's owner.
struct FakeSession {
    let id: SessionID
    let room: RoomCode
    let first: Attach
    var profile = ClientProfile()
    /// The room's answer to the attach; nil until it arrives.
    var attached: Attached?
    /// The server that the session is attached to, or attaches to.
    var route: ServerInstance?
    var isIn = false
    /// When the session may attach again after it was sent elsewhere.
    var notBefore = Instant.longAgo
    /// The version that the gateway counts, and the one that the player received.
    var version: UInt64 = 0
    var delivered: UInt64 = 0
    var unanswered: [(index: UInt64, text: String)] = []
    var nextIndex: UInt64 = 1
    var answers: [UInt64: JSONValue] = [:]
    var isClosed = false
    var isLost = false
    var pauseNotices: [Bool] = []

    var needsRoute: Bool { route == nil && !isClosed }

    mutating func loseRoute() {
        route = nil
        isIn = false
    }
}

extension ClusterStage {
    var sortedSessions: [SessionID] { sessions.keys.sorted { $0.rawValue < $1.rawValue } }

    func owner(of room: RoomCode) -> ServerInstance? { gatewayMap.holders(of: room).first }

    /// Servers with one room, in which Ana has a seat. Its turns have no time limit.
    static func hosting(_ room: RoomCode, servers count: Int) -> ClusterStage {
        let stage = ClusterStage(servers: count)
        var options = TableOptions()
        options.turnSeconds = 0
        stage.player(1, in: room, .create(name: "Ana", options))
        stage.runUntilIdle(50)
        return stage
    }

    @discardableResult
    func player(
        _ number: Int, in room: RoomCode, _ attach: Attach,
        as profile: ClientProfile = ClientProfile()
    ) -> SessionID {
        let id = SessionID(UInt64(number))
        sessions[id] = FakeSession(id: id, room: room, first: attach, profile: profile)
        send(id)
        return id
    }

    func say(_ text: String, by id: SessionID) {
        guard var session = sessions[id], !session.isClosed else { return }
        let index = session.nextIndex
        session.nextIndex += 1
        session.unanswered.append((index, text))
        sessions[id] = session
        oracle.chatSent(text, in: session.room)
        // After a rejoin an input is sent at once. After a first attach it waits for the answer.
        if session.attached != nil, session.route != nil {
            post(input(index, text, of: session), from: nil, to: session.route)
        }
    }

    func resumeSessions(at instance: ServerInstance) {
        for id in sortedSessions
        where sessions[id]!.needsRoute && owner(of: sessions[id]!.room) == instance { send(id) }
    }

    /// Attaches to the room's owner if it is connected.
    func send(_ id: SessionID) {
        guard var session = sessions[id], session.needsRoute, session.notBefore <= now,
            let owner = owner(of: session.room), isUp(nil, owner)
        else { return }
        session.route = owner
        sessions[id] = session
        guard let attached = session.attached else {
            return post(
                .toRoom(.attach(id, id: 1, session.room, session.first, session.profile)),
                from: nil, to: owner)
        }
        let rejoin = Rejoin(
            viewer: attached.seat.map { .seat($0) } ?? .spectator,
            roomInstance: attached.roomInstance,
            version: session.version + (bug == .versionRunsAhead ? 1 : 0))
        if bug == .versionRunsAhead { sessions[id]?.version += 1 }
        let profile = ClientProfile()
        post(
            .toRoom(.attach(id, id: nil, session.room, .rejoin(rejoin), profile)), from: nil,
            to: owner)
        guard bug != .inputsNotSentAgain else { return }
        for (index, text) in session.unanswered {
            post(input(index, text, of: session), from: nil, to: owner)
        }
    }

    private func input(_ index: UInt64, _ text: String, of session: FakeSession) -> Envelope {
        .toRoom(
            .input(
                session.id, id: Int64(index), session.room, index: index, .say(text)))
    }

    /// Attaches a new session at this server and returns the answers.
    func answers(
        to attach: Attach, by id: UInt64, in code: RoomCode, at instance: ServerInstance
    ) -> [RoomFrame] {
        queues.removeAll(on: .init(source: instance, target: nil))
        act(instance) {
            $0.receive(
                .attach(SessionID(id), id: 1, code, attach), from: gateway, now: now)
        }
        // A denial needs a round trip to the room's other holders.
        let confirming = servers[instance]?.manager.takeovers.pending[code]
        for holder in confirming?.needsConfirmation == true ? confirming?.asked ?? [] : [] {
            for connection in [
                Connection(source: instance, target: holder),
                .init(source: holder, target: instance),
            ] {
                while !queues[connection].isEmpty { deliver(on: connection) }
            }
        }
        return queues[.init(source: instance, target: nil)].compactMap { envelope in
            if case .toGateway(let frame) = envelope { frame } else { nil }
        }
    }

    func receive(_ frame: RoomFrame, from server: ServerInstance) {
        switch frame {
        case .output(let audience, let version, let message):
            for id in audience { receive(version, message, by: id, from: server) }
        case .paused(let audience, let isPaused):
            for id in audience { sessions[id]?.pauseNotices.append(isPaused) }
        case .attached(let id, let attached, let message):
            guard sessions[id]?.route == server else { return }
            sessions[id]?.isIn = true
            if message != nil {
                sessions[id]?.attached = attached
                sessions[id]?.version = attached.version
                sessions[id]?.delivered = attached.version
                let held = sessions[id]!.unanswered
                for (index, text) in held {
                    post(input(index, text, of: sessions[id]!), from: nil, to: server)
                }
            }
        case .acknowledged(let id, let index, let message):
            guard sessions[id]?.route == server, sessions[id]?.isIn == true,
                let position = sessions[id]?.unanswered.firstIndex(where: {
                    $0.index == index
                })
            else { return }
            oracle.expect(position == 0, "answers come in another order than the inputs")
            sessions[id]?.unanswered.remove(at: position)
            sessions[id]?.answers[index] = message.flatMap { try? JSONValue.parse($0) }
        case .refused(let id, .unavailable) where sessions[id]?.profile.table != nil,
            .moved(let id):
            guard sessions[id]?.route == server else { return }
            sessions[id]?.loseRoute()
            sessions[id]?.notBefore = now + 50
        case .lost(let id):
            guard sessions[id]?.route == server else { return }
            sessions[id]?.loseRoute()
            sessions[id]?.isLost = true
            sessions[id]?.notBefore = now + 500
        case .refused(let id, let code):
            guard sessions[id]?.route == server else { return }
            oracle.expect(false, "session \(id.rawValue) was refused: \(code)")
            sessions[id]?.isClosed = true
        case .close(let id, _):
            sessions[id]?.isClosed = true
        case .codeTaken, .queued, .matched, .assigned, .echoed, .missing, .contested, .drawn,
            .entryUsed:
            oracle.expect(false, "nobody asked for a new room: \(frame)")
        }
    }

    /// Checks R4: events arrive in order, without gaps or repeats.
    private func receive(
        _ version: UInt64?, _ message: [UInt8], by id: SessionID, from server: ServerInstance
    ) {
        // Events between a rejoin and its answer belong to the former connection.
        guard let version, let session = sessions[id], session.route == server, session.isIn else {
            return
        }
        // Events that were on their way during the rejoin are sent again after its answer.
        guard version > session.version else { return }
        oracle.expect(
            version == session.delivered + 1, "session \(id.rawValue) missed something")
        sessions[id]?.version = version
        sessions[id]?.delivered = version
        sessions[id]?.isLost = false
    }
}
