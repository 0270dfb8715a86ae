import Core
import FaultInjection
import Glibc
import JSON
import NIOCore
import Referee
import Testing

/// The seed of this run's random tests. The environment variable `SEED` replays an earlier run.
let seed: UInt64 = TestSeed.value

/// The players and spectators of one table, with a referee that checks what they are sent. One task
/// drives them all: it sends their requests and moves, and reads their messages.
struct Party {
    /// A player or spectator, across all connections that this client opens.
    struct Guest {
        var client: ProtocolClient
        /// The number of the present connection. Messages from earlier ones go to `strays`.
        var connection: Int
        var nextID = 1
        var pace = Pace()
        /// The move that has no reply yet.
        var move: Move?
        var moveID = 0
        var isOpen = true
        var closeCode: Int?
        /// The latest messages, for tests that inspect them.
        var messages: [JSONValue] = []
    }

    let port: Int
    private(set) var referee = MatchReferee()
    private(set) var guests: [Guest] = []
    private(set) var strays: [(connection: Int, incoming: Incoming)] = []
    var generator: SplitMix64
    private let mailbox = Mailbox<ProtocolClient.Arrival>()
    private var connections = 0

    init(port: Int, seed: UInt64 = seed) {
        self.port = port
        generator = SplitMix64(seed: seed)
    }

    /// Connects a further guest, who has no seat yet. Returns the guest's index.
    mutating func arrive() async throws -> Int {
        let client = try await newClient()
        guests.append(Guest(client: client, connection: connections))
        return referee.addViewer()
    }

    /// Replaces the guest's connection by a new one, and leaves the old one open.
    mutating func reconnect(_ guest: Int) async throws {
        guests[guest].client = try await newClient()
        guests[guest].connection = connections
        guests[guest].nextID = 1
        guests[guest].pace = Pace()
        guests[guest].move = nil
        guests[guest].isOpen = true
        referee.connected(guest)
    }

    private mutating func newClient() async throws -> ProtocolClient {
        connections += 1
        return try await ProtocolClient.connect(port: port, as: connections, into: mailbox)
    }

    /// Seats four players at a new table and starts the match.
    mutating func sitDown(options: JSONValue = [:]) async throws {
        let host = try await arrive()
        let joined = try await ask(host, ["type": "create", "name": "p0", "options": options])
        let room = try joined.text("room")
        for seat in 1..<4 {
            let guest = try await arrive()
            _ = try await ask(
                guest, ["type": "join", "room": .string(room), "name": .string("p\(seat)")])
        }
    }

    /// Sends a message with the next id, and reads messages until its reply arrives.
    @discardableResult
    mutating func ask(_ guest: Int, _ message: JSONValue) async throws -> JSONValue {
        let id = send(guest, message)
        return try await reply(to: id, of: guest)
    }

    /// Sends a message with the next id, and returns that id.
    @discardableResult
    mutating func send(_ guest: Int, _ message: JSONValue) -> Int {
        var message = message
        let id = guests[guest].nextID
        guests[guest].nextID += 1
        message["id"] = .int(Int64(id))
        referee.sent(message, by: guest)
        let time = guests[guest].pace.next(now: .now())
        guests[guest].client.send(message, at: time)
        return id
    }

    /// Sends bytes as a text frame, within the same rate limit.
    mutating func send(_ guest: Int, text: [UInt8]) {
        // Without valid JSON and an id, no reply is expected.
        if let message = try? JSONValue.parse(text) { referee.sent(message, by: guest) }
        let time = guests[guest].pace.next(now: .now())
        guests[guest].client.send(text: text, at: time)
    }

    /// Sends bytes as a text frame, and reads messages until the expected error arrives. Returns
    /// its code.
    mutating func provoke(_ guest: Int, text: [UInt8]) async throws -> String {
        send(guest, text: text)
        let error = try await wait(guest, for: "an error") { $0["type"] == "error" }
        return try error.text("code")
    }

    /// Sends a message, and reads messages until its reply arrives, which must be an error. Returns
    /// its code.
    mutating func provoke(_ guest: Int, _ message: JSONValue) async throws -> String {
        let reply = try await ask(guest, message)
        return reply["type"] == "error" ? try reply.text("code") : "no error: \(reply)"
    }

    mutating func reply(to id: Int, of guest: Int) async throws -> JSONValue {
        while true {
            guard let (from, message) = try await receiveNext("a reply to \(id)") else {
                guard guests[guest].isOpen else {
                    throw ConnectionLost(code: guests[guest].closeCode)
                }
                continue
            }
            if from == guest, message["re"]?.int == id { return message }
        }
    }

    /// Reads messages until the guest is sent one that `matches`.
    @discardableResult
    mutating func wait(
        _ guest: Int, for what: String, _ matches: (JSONValue) -> Bool
    ) async throws -> JSONValue {
        while true {
            guard let (from, message) = try await receiveNext(what) else {
                guard guests[guest].isOpen else {
                    throw ConnectionLost(code: guests[guest].closeCode)
                }
                continue
            }
            if from == guest, matches(message) { return message }
        }
    }

    /// Reads messages until the condition holds.
    mutating func wait(_ what: String, until isEnough: (Party) -> Bool) async throws {
        while !isEnough(self) { _ = try await receiveNext(what) }
    }

    /// Waits until the guest's connection ends, and returns its close code.
    mutating func waitForClose(_ guest: Int) async throws -> Int? {
        while guests[guest].isOpen { _ = try await receiveNext("a close") }
        return guests[guest].closeCode
    }

    /// Waits until a replaced connection ends, and returns its close code.
    mutating func waitForStrayClose() async throws -> Int? {
        while true {
            for stray in strays {
                if case .closed(let code) = stray.incoming { return code }
            }
            _ = try await receiveNext("the close of an old connection")
        }
    }

    /// Plays legal moves for these guests, or for all, until the match is over or `isEnough` holds.
    mutating func play(
        _ players: [Int]? = nil, until isEnough: (Party) -> Bool = { _ in false }
    ) async throws {
        let players = players ?? Array(guests.indices)
        for guest in players { move(guest) }
        while !referee.isOver, !isEnough(self) {
            guard let (guest, _) = try await receiveNext("the match to go on") else { continue }
            if players.contains(guest) { move(guest) }
        }
        while guests.contains(where: { $0.move != nil && $0.isOpen }) {
            _ = try await receiveNext("the last replies")
        }
    }

    private mutating func move(_ guest: Int) {
        guard guests[guest].isOpen, guests[guest].move == nil,
            let move = referee.choose(for: guest, using: &generator)
        else { return }
        guests[guest].move = move
        guests[guest].moveID = send(guest, move.message(id: 0))
    }

    /// Reads all messages that were sent before this call, and returns the faults that the referee
    /// found.
    mutating func faults() async throws -> [Fault] {
        for guest in guests.indices where guests[guest].isOpen {
            // The room refuses this move, so the reply comes after all earlier messages of the
            // room.
            try await ask(guest, ["type": "play", "card": "AS", "hand": 1_000_000, "ply": 51])
        }
        referee.finish()
        return referee.faults
    }

    /// Expects that all guests were sent what the protocol and the rules require.
    mutating func expectNoFaults(sourceLocation: SourceLocation = #_sourceLocation) async throws {
        let found = try await faults()
        #expect(found == [], sourceLocation: sourceLocation)
    }

    /// Ends a guest's connection without a Close frame.
    mutating func drop(_ guest: Int) async throws {
        guests[guest].client.drop()
        _ = try await waitForClose(guest)
    }

    /// Reads the next message. Returns nil if it is from a replaced connection or is not a message.
    private mutating func receiveNext(_ what: String) async throws -> (Int, JSONValue)? {
        let arrival = try await mailbox.next(within: patience, what)
        guard let guest = guests.firstIndex(where: { $0.connection == arrival.connection }) else {
            strays.append((arrival.connection, arrival.incoming))
            return nil
        }
        switch arrival.incoming {
        case .message(let message):
            referee.received(message, by: guest)
            guests[guest].messages.append(message)
            if let re = message["re"]?.int, re == guests[guest].moveID, guests[guest].move != nil {
                guests[guest].move = nil
            }
            return (guest, message)
        case .strange(let bytes):
            referee.received(bytes, by: guest)
        case .closed(let code):
            guests[guest].isOpen = false
            guests[guest].closeCode = code
            guests[guest].move = nil
            referee.disconnected(guest)
        }
        return nil
    }
}

/// Thrown when a connection ends while the test waits for a message.
struct ConnectionLost: Error {
    let code: Int?
}

/// Thrown when a message lacks a field that the test needs.
struct FieldMissing: Error {
    let field: String
    let message: JSONValue
}

extension JSONValue {
    func text(_ field: String) throws -> String {
        guard let text = self[field]?.string else {
            throw FieldMissing(field: field, message: self)
        }
        return text
    }
}

/// Decides when a client may send next, so that it stays below the limit of 20 messages per second
/// with bursts of 40.
struct Pace {
    private var earliest = NIODeadline.uptimeNanoseconds(0)

    mutating func next(now: NIODeadline) -> NIODeadline {
        let interval = TimeAmount.milliseconds(52)
        let base = max(earliest, now)
        earliest = base + interval
        return max(now, base - interval * 36)
    }
}
