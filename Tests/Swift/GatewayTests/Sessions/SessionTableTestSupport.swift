import Core
import Game
import Gossip
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

let anna = NodeID(rawValue: 0xA)
let berta = NodeID(rawValue: 0xB)

func view(
    _ number: UInt64, _ servers: [NodeID], draining: [NodeID] = [], weights: [NodeID: UInt32] = [:]
) -> View {
    View(
        number: number, lineage: 1,
        servers: servers.map {
            View.Server(
                id: $0, instance: 1, weight: weights[$0] ?? 1,
                state: draining.contains($0) ? .draining : .serving)
        }, voters: Voters([]))
}

extension SessionTable {
    enum Effect: Equatable {
        case session(SessionID, SessionEffect)
        case wake(SessionID, Instant)
    }

    /// What the caller has to carry out.
    var effects: [Effect] {
        queue.runs.flatMap { run in
            let own = queue.all[run.places].compactMap { effect -> Effect? in
                switch effect {
                case .toServer, .withdraw: nil
                default: .session(run.session, effect)
                }
            }
            return own + (run.wake.map { [.wake(run.session, $0)] } ?? [])
        }
    }
}

extension SessionEffect {
    /// Transcripts leave these effects out. `SessionMonitorTests` and `AnswerWatchTests` check
    /// them.
    var countsAnswer: Bool {
        switch self {
        case .countAnswer, .measure: true
        default: false
        }
    }
}

/// The sessions of one event loop between two servers, on time that the test advances. Each call
/// returns the effects of its input, so a test reads like a transcript.
struct TableBench {
    enum Event: Equatable {
        case player(SessionEffect)
        case to(NodeID, GatewayFrame)

        static func send(_ message: [UInt8]) -> Event { .player(.send(message)) }
        static func error(_ id: Int64?, _ code: ErrorCode) -> Event {
            .player(.send(ServerMessage.error(re: id, code)))
        }
    }

    var table: SessionTable
    var now = Instant.origin
    var generator = SplitMix64(seed: 7)
    var screen: (PlayerMessage.Body, ClientProfile) -> ErrorCode? = { _, _ in nil }
    var allowsBadToken = true
    let id: SessionID
    /// A room that Anna owns while both servers serve.
    let room: RoomCode
    private let authenticator: Authenticator
    static let hold = Duration.seconds(30)
    static let tokens = SeatTokens(key: [UInt8](repeating: 9, count: 32))

    /// - Parameter isReady: whether there is a view of both servers, and links to them.
    init(isReady: Bool = true, firstID: UInt64 = .max, authenticator: Authenticator = .off) {
        self.authenticator = authenticator
        table = SessionTable(
            firstID: firstID, tokens: Self.tokens, hold: Self.hold, authenticator: authenticator)
        room = Self.code(of: anna)
        id = table.newID()
        table.open(id, now: now)
        if isReady {
            table.install(view(1, [anna, berta]), now: now)
            table.linkUp(anna, now: now)
            table.linkUp(berta, now: now)
        }
        drop()
    }

    /// A room code that this server owns while both servers serve.
    static func code(of node: NodeID) -> RoomCode {
        var generator = SplitMix64(seed: 3)
        let number = Rendezvous(view(1, [anna, berta])).code(ownedBy: node, using: &generator)
        return RoomCode(number: number!)!
    }

    private mutating func drop() {
        table.clearEffects()
        _ = table.takeOutgoing()
    }

    /// Returns the frames for servers first, then the effects for the player. It leaves out the
    /// timers, which are the shell's task.
    mutating func events(_ body: (inout TableBench) -> Void) -> [Event] {
        body(&self)
        let frames = table.takeOutgoing().flatMap { node, frames in
            frames.map { Event.to(node, $0) }
        }
        let effects = table.effects.compactMap { effect -> Event? in
            guard case .session(let id, let effect) = effect, id == self.id else { return nil }
            return effect.countsAnswer ? nil : .player(effect)
        }
        drop()
        return frames + effects
    }

    mutating func player(_ text: String) -> [Event] {
        events { bench in
            let (bytes, allowsBadToken) = (Array(text.utf8), bench.allowsBadToken)
            bench.table.received(
                bytes.span.bytes, from: bench.id, now: bench.now, wallClock: 1_234,
                using: &bench.generator, screen: bench.screen, allowsBadToken: { allowsBadToken })
        }
    }

    mutating func server(_ node: NodeID, _ frames: RoomFrame...) -> [Event] {
        events {
            $0.table.receive(frames, from: node, now: $0.now, using: &$0.generator)
        }
    }

    mutating func up(_ node: NodeID) -> [Event] { events { $0.table.linkUp(node, now: $0.now) } }
    mutating func down(_ node: NodeID) -> [Event] {
        events { $0.table.linkDown(node, now: $0.now) }
    }
    mutating func install(_ view: View) -> [Event] {
        events { $0.table.install(view, now: $0.now) }
    }

    /// Advances the time, then checks the session's deadline, as a coarse timer would.
    mutating func after(_ time: Duration) -> [Event] {
        now = now.advanced(by: time)
        return events { $0.table.tick($0.id, now: $0.now) }
    }

    /// The token with which the player is asked to move; nil if the player is not asked.
    mutating func moveToken() -> String? {
        let sent = events { $0.table.askToMove($0.id, wallClock: 1_234) }
        guard case .player(.send(let message))? = sent.first else { return nil }
        return String(decoding: message, as: UTF8.self).split(separator: "\"").dropLast().last
            .map(String.init)
    }

    /// Continues on another balancer, where the session has another ID.
    ///
    /// - Returns: the former ID, and what the new balancer has sent.
    mutating func move() throws -> (former: SessionID, sent: [Event]) {
        let (former, token) = (id, moveToken())
        self = TableBench(firstID: id.rawValue &+ 100, authenticator: authenticator)
        let resume = #"{"type":"resume","id":9,"token":"\#(try #require(token))","version":5}"#
        return (former, player(resume))
    }

    // MARK: Shorthands

    func attached(_ version: UInt64, seat: Int = 1) -> Attached {
        Attached(room: room, seat: Seat(seat), roomInstance: 77, version: version)
    }

    /// A seat in Anna's room, at version 5.
    mutating func join() {
        _ = player(#"{"type":"join","id":1,"room":"\#(room)","name":"Ana"}"#)
        _ = server(anna, .attached(id, attached(5), message: [1]))
    }

    func rejoin(_ node: NodeID, after version: UInt64) -> Event {
        let rejoin = Rejoin(viewer: .seat(Seat(1)!), roomInstance: 77, version: version)
        return .to(node, .attach(id, id: nil, room, .rejoin(rejoin)))
    }

    func input(_ node: NodeID, _ index: UInt64, _ input: RoomInput, id: Int64? = nil) -> Event {
        .to(node, .input(self.id, id: id, room, index: index, input))
    }

    func output(_ version: UInt64?) -> RoomFrame {
        .output([id], version: version, message: [UInt8(version ?? 0)])
    }
}

extension Router.Route {
    var node: NodeID? { if case .open(let node) = self { node } else { nil } }
}
