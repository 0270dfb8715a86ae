import Core
import FaultInjection
import Game
import Glibc
import Gossip
import JSON
import Link
import PlayerProtocol
import Synchronization
import Testing
import TimeLiterals

@testable import RoomMessages
@testable import Rooms

/// The seed of all random tests. `SEED=n` in the environment replays a failure.
let testSeed: UInt64 = TestSeed.value

let south = Seat.all[0]
let east = Seat.all[1]
let north = Seat.all[2]
let west = Seat.all[3]

/// What a session received.
enum Received: Equatable {
    case message(JSONValue)
    case closed(CloseCode)
    case refused(ErrorCode)
    case codeTaken
}

/// A player's connection, as its gateway sees it.
struct StagePlayer {
    let gateway: GatewayID
    let session: SessionID
    var room: RoomCode
    var seat: Seat?
    var token: String?
    /// The version of the last frame, or of `joined`.
    var version: UInt64 = 0
    /// Later frames must have a higher version: an `ok` follows the events of its version.
    var floor: UInt64 = 0
    var isIn = false
    var inputs: UInt64 = 0
    var received: [Received] = []
    /// Every frame of events, by its version.
    var frames: [UInt64: [UInt8]] = [:]
}

/// Drives a `RoomManager` without an event loop: tests pass frames and the time in, and read what each
/// player received.
final class Stage {
    private(set) var manager: RoomManager
    let tokens = SeatTokens(key: [UInt8](repeating: 7, count: 32))
    let code = RoomCode("ABC234")!
    var now: Instant = 5_000
    var wallClock: UInt64 = 1_700_000_000
    private(set) var people: [StagePlayer] = []
    var botRequests: [BotMoveRequest] = []
    var stopped: [RoomCode] = []
    var vacancies: [Int] = []
    /// Frames for several sessions.
    var outputs: [(gateway: GatewayID, sessions: [SessionID], message: [UInt8])] = []
    /// The events of each version, for one seat or for all.
    private var delivered: [EventMessage: [JSONValue]] = [:]
    private var nextID: Int64 = 0

    init(
        seed: UInt64 = 1, capacity: Int = 5_000, bots: BotStrength = .normal,
        thinking: ClosedRange<Duration> = Duration.zero...Duration.zero
    ) {
        var settings = RoomSettings()
        settings.capacity = capacity
        settings.botStrength = bots
        settings.botThinkTime = thinking
        let own = ServerInstance(id: NodeID(rawValue: 1), instance: 1)
        manager = RoomManager(settings, tokens, at: own, secrets: seed, seed: seed)
        let servers = [View.Server(id: own.id, instance: own.instance)]
        manager.install(View(number: 1, lineage: 1, servers: servers, voters: Voters([])), now: 0)
    }

    var table: Table { manager.rooms[code]!.room.table }

    // MARK: What people do

    func connect(gateway: Int = 1) -> Int {
        people.append(
            StagePlayer(
                gateway: GatewayID(gateway), session: SessionID(UInt64(people.count + 1)),
                room: code))
        return people.count - 1
    }

    func attach(_ player: Int, _ attach: Attach, to room: RoomCode? = nil) {
        nextID += 1
        people[player].room = room ?? code
        let who = people[player]
        put(.attach(who.session, id: nextID, who.room, attach), from: who.gateway)
    }

    func detach(_ player: Int) {
        people[player].isIn = false
        let who = people[player]
        put(.detach(who.session, who.room), from: who.gateway)
    }

    /// Breaks the connection to a gateway.
    func lose(gateway: Int) {
        for index in people.indices where people[index].gateway == GatewayID(gateway) {
            people[index].isIn = false
        }
        manager.lost(GatewayID(gateway), now: now)
        deliver()
    }

    /// Has a gateway report that this player never received his seat.
    func withdraw(_ player: Int, by gateway: Int) {
        people[player].isIn = false
        let who = people[player]
        put(.withdraw(who.session, who.room), from: GatewayID(gateway))
    }

    func input(_ player: Int, _ input: RoomInput, id: Int64? = 1) {
        people[player].inputs += 1
        let who = people[player]
        put(
            .input(who.session, id: id, who.room, index: who.inputs, input), from: who.gateway)
    }

    func put(_ frame: GatewayFrame, from gateway: GatewayID) {
        manager.turn.tokens.wallClock = wallClock
        manager.receive(frame, from: gateway, now: now)
        deliver()
    }

    func setDelay(_ delay: Duration) { manager.setDelay(delay, now: now) }

    func announce(_ text: String) {
        manager.announce(text, now: now)
        deliver()
    }

    func botMoved(_ action: Action, for botRequest: BotMoveRequest) {
        change(botRequest.room) { $0.botMoved(action, at: botRequest.mark) }
    }

    func change(_ room: RoomCode, _ body: (inout Room) -> Void) {
        manager.turn.advance(to: now)
        manager.change(room, body)
        deliver()
    }

    /// Advances the time and stops at each deadline.
    func wait(_ milliseconds: Duration) {
        let end = now + milliseconds
        while let next = manager.nextDeadline, next <= end {
            now = max(now, next)
            manager.advance(to: now)
            deliver()
        }
        now = end
    }

    // MARK: What they were told

    /// Returns a summary of each message that a player received since the last call.
    func received(_ player: Int) -> [String] {
        defer { people[player].received = [] }
        return people[player].received.map(\.brief).filter { !Self.bulletins.contains($0) }
    }

    func messages(_ player: Int) -> [JSONValue] {
        defer { people[player].received = [] }
        return people[player].received.compactMap {
            if case .message(let message) = $0 { message } else { nil }
        }.filter { !Self.bulletins.contains($0.brief) }
    }

    /// The frames that are no part of the table's history. The tests in `Company` check them.
    private static let bulletins = ["people", "spectators", "table", "countdown"]

    func forget() {
        for player in people.indices { people[player].received = [] }
        outputs = []
    }

    private func deliver() {
        manager.endTurn()
        for effect in manager.takeEffects() {
            switch effect {
            case .send(let gateway, let frame): forward(frame, through: gateway)
            case .findBotMove(let request): botRequests.append(request)
            case .cancelBotMove(let room): stopped.append(room)
            case .vacancy(_, let free, _): vacancies.append(free)
            case .arrived, .poolMatch, .reported, .brokeInvariant, .unreadable, .note: break
            case .peer, .closeMisbehavingLink, .committed, .failedOver:
                Issue.record("there is no other server")
            }
        }
        // The counter always equals the number of players in the rooms.
        let players = manager.rooms.all.values.reduce(0) { $0 + $1.room.state.players.count }
        #expect(manager.heldSeats == players && manager.players <= players)
    }

    private func forward(_ frame: RoomFrame, through gateway: GatewayID) {
        switch frame {
        case .attached(let session, let attached, let message):
            let player = index(session, gateway)
            people[player].isIn = true
            people[player].room = attached.room
            people[player].seat = attached.seat
            if let message { receive(message, player) }
        case .output(let sessions, _, let message):
            outputs.append((gateway, sessions, message))
            for session in sessions { receive(message, index(session, gateway)) }
        case .acknowledged(let session, let index, let message):
            let player = self.index(session, gateway)
            #expect(index <= people[player].inputs)
            if let message { receive(message, player) }
        case .close(let session, let code):
            let player = index(session, gateway)
            people[player].isIn = false
            people[player].received.append(.closed(code))
        case .refused(let session, let code):
            people[index(session, gateway)].received.append(.refused(code))
        case .codeTaken(let session):
            people[index(session, gateway)].received.append(.codeTaken)
        case .queued, .matched, .assigned, .drawn, .entryUsed, .missing, .echoed:
            Issue.record("rooms have no queue and no echo")
        case .contested: Issue.record("each request counts as confirmed")
        case .moved, .lost, .paused: Issue.record("one server has all rooms, and no partner")
        }
    }

    private func index(_ session: SessionID, _ gateway: GatewayID) -> Int {
        let index = Int(session.rawValue) - 1
        #expect(people[index].gateway == gateway)
        return index
    }

    private func receive(_ bytes: [UInt8], _ player: Int) {
        guard let message = try? JSONValue.parse(bytes), let type = message["type"]?.string else {
            Issue.record("not a message: \(String(decoding: bytes, as: UTF8.self))")
            return
        }
        let version = message["version"]?.int.map { UInt64($0) }
        switch type {
        case "joined":
            people[player].token = message["token"]?.string ?? people[player].token
            people[player].version = version!
            people[player].floor = version!
        case "events":
            // Each version has public events, so no version is skipped.
            #expect(version == people[player].version + 1, "\(message)")
            #expect(version! > people[player].floor, "an ok came before its own frame")
            #expect(people[player].isIn, "told after it was gone: \(message)")
            people[player].version = version!
            people[player].frames[version!] = bytes
            compare(message, version!, of: people[player])
        case "ok":
            #expect(version! >= people[player].version, "an ok for less than was told")
            people[player].floor = max(people[player].floor, version!)
        default: break
        }
        people[player].received.append(.message(message))
    }
}

extension Stage {
    private struct EventMessage: Hashable {
        var instance: UInt64
        var version: UInt64
        /// nil for the public events.
        var seat: Seat?
    }

    /// Checks that all sessions receive the same events of a version, at once or after a return.
    private func compare(_ frame: JSONValue, _ version: UInt64, of player: StagePlayer) {
        guard let instance = manager.rooms[player.room]?.room.state.instance else { return }
        let events = frame.eventsWithoutClock
        let (own, all) = (events.filter(\.isCards), events.filter { !$0.isCards })
        var parts = [(nil as Seat?, all)]
        if let seat = player.seat { parts.append((seat, own)) } else { #expect(own == []) }
        for (seat, events) in parts {
            let key = EventMessage(instance: instance, version: version, seat: seat)
            if let before = delivered[key] { #expect(before == events) }
            delivered[key] = events
        }
    }
}

extension Received {
    var brief: String {
        switch self {
        case .message(let message): message.brief
        case .closed(let code): "closed \(code.rawValue)"
        case .refused(let code): "refused \(code.rawValue)"
        case .codeTaken: "code taken"
        }
    }
}

extension JSONValue {
    /// A summary of a message: its type, version and events.
    var brief: String {
        let version = self["version"]?.int ?? -1
        switch self["type"]?.string {
        case "joined":
            let seat = self["seat"]?.int.map { "seat \($0)" } ?? "spectator"
            return "joined \(seat) at \(version)" + (self["resumed"] == true ? " resumed" : "")
        case "events": return "\(version): " + eventTypes.joined(separator: " ")
        case "ok": return "ok at \(version)"
        case "error": return "error \(self["code"]?.string ?? "?")"
        case let type: return type ?? "?"
        }
    }

    var events: [JSONValue] { self["events"]?.array ?? [] }
    var eventTypes: [String] { events.map { $0["type"]?.string ?? "?" } }

    func event(_ type: String) -> JSONValue? { events.first { $0["type"]?.string == type } }
}

extension JSONValue {
    var isCards: Bool { self["type"] == "cards" }

    /// The events of a frame without the remaining time of the turn.
    var eventsWithoutClock: [JSONValue] {
        events.map { event in
            var event = event
            if event["deadline_ms"] != nil { event["deadline_ms"] = .null }
            return event
        }
    }
}

extension RoomManager {
    /// A server without a store, whose rooms have predictable secrets.
    init(
        _ settings: RoomSettings, _ tokens: SeatTokens, at own: ServerInstance, secrets: UInt64,
        seed: UInt64
    ) {
        let secrets = Mutex(SplitMix64(seed: secrets))
        self.init(
            settings: settings, tokens: tokens, instance: own, store: StoreClient(settings),
            seed: seed
        ) {
            secrets.withLock { generator in
                Game.Seed(bytes: (0..<32).map { _ in .random(in: 0...255, using: &generator) })!
            }
        }
        turn.tokens.wallClock = 1_700_000_000
    }

    mutating func advance(to now: Instant) {
        continueFailover(now: now)
        runTimers(now: now)
    }

    /// Removes and returns what `RoomServer` would carry out, in order.
    mutating func takeEffects() -> [RoomEffect] {
        defer { turn.effects = [] }
        return turn.effects
    }
}

extension Room {
    var table: Table { state.table }
}
