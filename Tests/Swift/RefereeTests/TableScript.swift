import Core
import Game
import JSON
import PlayerProtocol
import Testing

@testable import Referee

/// Writes the messages of a hosted table. The cards come from the game's engine and the moves
/// from the referee; a test supplies the events about seats. Viewer 4 watches.
struct TableScript {
    private(set) var steps: [Step] = []
    private(set) var referee = MatchReferee()
    /// The public events of the moves so far.
    private(set) var played: [JSONValue] = []
    let options: JSONValue
    private var table: Table
    private var generator: SplitMix64
    private var version: Int64 = 1
    private let viewers: [Int]

    init(_ rules: HouseRules = HouseRules(), seed: UInt8 = 1) throws {
        var tableOptions = TableOptions()
        (tableOptions.target, tableOptions.houseRules) = (1, rules)
        table = Table(
            identity: TableIdentity(
                room: try #require(RoomCode("K7M2QX")), options: tableOptions,
                secret: try #require(Seed(bytes: [UInt8](repeating: seed, count: 32)))))
        generator = SplitMix64(seed: UInt64(seed))
        viewers = Array(0..<rules.players) + [4]
        options = [
            "target": 1, "hosted": true, "stand_in": true, "players": .int(Int64(rules.players)),
            "no_trump": .bool(rules.allowsNoTrump), "redeal": .bool(rules.allowsRedeal),
        ]
        for _ in 0..<5 { _ = referee.addViewer() }
        for seat in tableOptions.seats { try table.apply(.sitBot, by: seat, at: 0) }
        for viewer in viewers { add(.received(viewer, joined(viewer, players: rules.players))) }
    }

    private func joined(_ viewer: Int, players: Int) -> JSONValue {
        let zeros: JSONValue = players == 3 ? [0, 0, 0] : [0, 0]
        var message: JSONValue = [
            "type": "joined", "room": "K7M2QX", "version": 1, "resumed": false,
            "seat": viewer < 4 ? .int(Int64(viewer)) : .null, "token": viewer < 4 ? "t" : .null,
        ]
        message["state"] = [
            "phase": "waiting", "target": 1, "score": zeros, "tricks": zeros, "trick": [],
            "seats": .array((0..<players).map { ["name": .string("p\($0)"), "bot": false] }),
            "cards": [], "counts": .array(Array(repeating: 0, count: players)),
        ]
        message["state"]?["options"] = options
        message["state"]?["host"] = 0
        return message
    }

    mutating func add(_ step: Step) {
        steps.append(step)
        referee.handle(step)
    }

    /// Sends one frame to all viewers.
    mutating func send(_ events: JSONValue...) {
        version += 1
        let frame: JSONValue = [
            "type": "events", "version": .int(version), "events": .array(events),
        ]
        for viewer in viewers { add(.received(viewer, frame)) }
    }

    mutating func give(_ viewer: Int, seat: JSONValue) {
        add(
            .received(viewer, ["type": "seat", "seat": seat, "token": seat.isNull ? .null : "new"]))
    }

    /// Sends a request, and accepts it.
    mutating func accept(_ type: JSONValue, from viewer: Int, versionsAhead: Int64 = 0) {
        add(.sent(viewer, ["type": type, "id": 1]))
        add(.received(viewer, ["type": "ok", "re": 1, "version": .int(version + versionsAhead)]))
    }

    /// Starts the match if necessary, and makes so many moves or all.
    mutating func play(moves: Int = .max) throws {
        if played.isEmpty { try commit(.start, by: Seat.all[0]) }
        for _ in 0..<moves {
            guard let turn = table.turn else { return }
            let viewer = try #require(viewers.first { referee.seat(of: $0) == turn.seat.index })
            let move = referee.choose(for: viewer, using: &generator)
            try commit(Self.action(for: #require(move)), by: turn.seat)
        }
    }

    private static func action(for move: Move) throws -> Action {
        switch move {
        case .trump(let suit): .trump(try #require(Card("A\(suit.rawValue)")).suit)
        case .play(let card, _, _): .play(try #require(Card(card.description)))
        case .discard(let card, _, _): .house(.discard(try #require(Card(card.description))))
        case .noTrump(let call, _, _):
            .house(.noTrump(try #require(NoTrumpCall.allCases.first { $0.name == call.rawValue })))
        case .redeal: .house(.redeal)
        case .draw(let keeps, _, _): .house(.draw(keep: keeps))
        }
    }

    private mutating func commit(_ action: Action, by seat: Seat) throws {
        let events = try table.apply(action, by: seat, at: 0)
        version += 1
        for viewer in viewers {
            let seat = referee.seat(of: viewer).flatMap { Seat($0) }
            let bytes = EventFrame.json(
                events, version: UInt64(version), for: seat.map(Viewer.seat) ?? .spectator)
            let frame = try JSONValue.parse(bytes ?? [])
            if viewer == 4 { played += frame["events"]?.array ?? [] }
            add(.received(viewer, frame))
        }
    }
}
