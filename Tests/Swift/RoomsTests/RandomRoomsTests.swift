import Core
import Game
import JSON
import Link
import PlayerProtocol
import TestSupport
import Testing

@testable import Rooms

/// Players who do anything at any time. The tests check R4 (each seat receives all events in order,
/// without gaps or repeats: `Stage.receive` checks every frame) and R5 (no message shows a seat what
/// it may not see).
@Suite struct RandomRoomsTests {
    @Test(arguments: 0..<Rounds.share(of: 4))
    func `under random inputs each player receives exactly what that seat may see`(run: Int) throws
    {
        let seed = testSeed &+ UInt64(run)
        var clients = SimulatedClients(seed: seed)
        for _ in 0..<2_000 { clients.step() }
        #expect(clients.resumed > 10 && clients.framesChecked > 300, "seed \(seed) did too little")
        #expect(clients.leaks == [], "seed \(seed)")
        // In the end all players leave, and no room is left.
        clients.leaveAll()
        #expect(clients.stage.manager.roomCount == 0, "seed \(seed)")
        #expect(clients.stage.manager.players == 0, "seed \(seed)")
    }

    @Test func `the check for leaks finds a card that should not be there`() throws {
        let stage = Stage()
        stage.seatFour()
        stage.play(1)
        guard case .playing(let hand) = stage.table.position.phase else {
            Issue.record("no hand")
            return
        }
        let own = try #require(hand.held[0].lowest), other = try #require(hand.held[1].lowest)
        func leak(_ text: String) -> String? {
            Leak.find(in: Array(text.utf8), for: .seat(south), stage.table)
        }
        #expect(leak(#"{"card":"\#(own)"}"#) == nil)
        #expect(leak(#"{"card":"\#(other)"}"#) != nil)
        #expect(leak(#"{"draw":[{"card":"\#(other)"}],"card":"\#(own)"}"#) == nil)
        let seed = stage.table.identity.secret.subkey(1)
        #expect(leak(#"{"x":"\#(Leak.hex(seed.bytes))"}"#) != nil)
        #expect(leak(#"{"x":"\#(Leak.hex(stage.table.identity.secret.bytes))"}"#) != nil)
    }
}

/// Searches the bytes that a viewer received for cards that he may not see.
enum Leak {
    /// - Returns: the forbidden content, or nil. Call this while the frame's version is the latest.
    static func find(in bytes: [UInt8], for viewer: Viewer, _ table: Table) -> String? {
        let secret = table.identity.secret
        if contains(bytes, hex(secret.bytes)) { return "the room's secret" }
        guard let hand = table.position.hand else { return nil }
        if contains(bytes, hex(secret.subkey(hand.number).bytes)) { return "the hand's seed" }
        var known = CardSet()
        for ply in 0..<hand.ply { known.insert(hand.plays[ply].card) }
        if case .seat(let seat) = viewer { known = known.union(hand.visibleCards(of: seat)) }
        // The cards drawn for the hakem come from another shuffle, as do those before a new deal.
        let delivered = text(bytes, after: #""type":"deal""#)
        for place in delivered.indices.dropLast(3) where delivered[place] == UInt8(ascii: "\"") {
            guard delivered[place + 3] == UInt8(ascii: "\""),
                let card = Card(rank: delivered[place + 1], suit: delivered[place + 2]),
                !known.contains(card)
            else { continue }
            return "\(card)"
        }
        return nil
    }

    static func hex(_ bytes: [UInt8]) -> String {
        bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }

    /// The text after this marker, or all text without the draw if the marker is missing.
    private static func text(_ bytes: [UInt8], after words: String) -> [UInt8] {
        if let start = index(of: words, in: bytes) { return Array(bytes[start...]) }
        guard let draw = index(of: #""draw":["#, in: bytes),
            let end = bytes[draw...].firstIndex(of: UInt8(ascii: "]"))
        else { return bytes }
        return Array(bytes[..<draw] + bytes[end...])
    }

    private static func contains(_ bytes: [UInt8], _ words: String) -> Bool {
        index(of: words, in: bytes) != nil
    }

    private static func index(of words: String, in bytes: [UInt8]) -> Int? {
        let words = Array(words.utf8)
        guard bytes.count >= words.count else { return nil }
        return (0...bytes.count - words.count).first { start in
            bytes[start] == words[0]
                && bytes[start..<start + words.count].elementsEqual(words)
        }
    }
}

/// Players, spectators and visitors in one room after another.
struct SimulatedClients {
    let stage: Stage
    private var generator: SplitMix64
    private(set) var resumed = 0
    private(set) var framesChecked = 0
    private(set) var leaks: [String] = []
    /// The newest token of each seat in the present room.
    private var tokens: [Seat: String] = [:]

    init(seed: UInt64) {
        generator = SplitMix64(seed: seed)
        stage = Stage(
            seed: seed, bots: BotStrength.allCases[Int(seed % 3)], thinking: 1...900)
    }

    mutating func step() {
        if stage.manager.roomCount == 0 {
            open()
            check()
        }
        for botRequest in stage.botRequests where !chance(3) {
            var generator = SplitMix64(seed: botRequest.seed)
            if let move = Bot(.normal).choose(botRequest.view, using: &generator) {
                stage.botMoved(move, for: botRequest)
            }
            check()
        }
        if chance(2) { stage.botRequests = [] }
        switch Int.random(in: 0..<100, using: &generator) {
        case 0..<55: move()
        case 55..<62: sendInvalidInput()
        case 62..<70: detach()
        case 70..<82: comeBack()
        case 82..<86:
            stage.attach(
                stage.connect(), .join(name: "late", Seat.all.randomElement(using: &generator)))
        case 86..<89: if spectators < 5 { _ = stage.watch() }
        case 89..<90: if let player = randomPlayer() { stage.input(player, .leave) }
        case 90..<92: if let player = randomPlayer() { stage.input(player, .bots) }
        default: wait(.milliseconds(Int64.random(in: 1...4_000, using: &generator)))
        }
        check()
    }

    mutating func leaveAll() {
        for seat in Seat.all where stage.manager.roomCount > 0 {
            guard let token = tokens[seat], stage.player(on: seat) == nil else { continue }
            _ = stage.resume(token)
        }
        while let player = stage.people.indices.first(where: { stage.people[$0].isIn }) {
            stage.input(player, .leave)
        }
    }

    private mutating func open() {
        tokens = [:]
        var options = options(
            target: .random(in: 1...4, using: &generator),
            turnSeconds: .random(in: 1...20, using: &generator),
            botsAfter: chance(2) ? 8 : nil)
        options.isPublic = chance(2)
        stage.attach(stage.connect(), .create(name: "host", options))
        for _ in 0..<Int.random(in: 0...3, using: &generator) {
            stage.attach(stage.connect(), .join(name: "guest", nil))
        }
    }

    private mutating func wait(_ milliseconds: Duration) {
        let end = stage.now + milliseconds
        // One version at a time, so that its events can be compared with the table.
        while let next = stage.manager.nextDeadline, next <= end, stage.manager.roomCount > 0 {
            stage.wait(max(0, next - stage.now))
            check()
        }
        stage.wait(max(0, end - stage.now))
    }

    private func isSeated(_ player: Int) -> Bool {
        stage.people[player].isIn && stage.people[player].seat != nil
    }

    private var spectators: Int { stage.people.count { $0.isIn && $0.seat == nil } }

    private mutating func randomPlayer() -> Int? {
        stage.people.indices.filter { stage.people[$0].isIn }.randomElement(using: &generator)
    }

    private mutating func move() {
        guard stage.manager.roomCount > 0, let (seat, input) = stage.move(),
            let player = stage.player(on: seat)
        else { return wait(700) }
        stage.input(player, input, id: chance(4) ? nil : 5)
        if chance(5) { stage.input(player, input) }
    }

    private mutating func sendInvalidInput() {
        guard let player = randomPlayer() else { return }
        let card = Card(index: .random(in: 0..<52, using: &generator))
        let mark = TurnMark(
            hand: .random(in: 0...3, using: &generator), ply: .random(in: 0...51, using: &generator)
        )
        let inputs: [RoomInput] = [
            .play(card, nil), .play(card, mark), .trump(.hearts), .say("hm"), .emote("hm"), .bots,
        ]
        stage.input(player, inputs.randomElement(using: &generator)!)
    }

    private mutating func detach() {
        if let player = randomPlayer() { stage.detach(player) }
    }

    private mutating func comeBack() {
        guard let seat = Seat.all.randomElement(using: &generator), let token = tokens[seat] else {
            return
        }
        // The version that this seat's last connection received, or an earlier one.
        let last = stage.people.last { $0.seat == seat && $0.token != nil }
        var version = last?.version ?? 0
        if chance(2) { version -= min(version, .random(in: 0...60, using: &generator)) }
        let player = stage.resume(token, version: version)
        if stage.people[player].isIn { resumed += 1 }
    }

    private mutating func chance(_ count: Int) -> Bool {
        Int.random(in: 0..<count, using: &generator) == 0
    }

    /// Compares the events since the last check with the table.
    private mutating func check() {
        for index in stage.people.indices {
            let player = stage.people[index]
            if let seat = player.seat, player.isIn, let token = player.token {
                tokens[seat] = token
            }
            guard !player.received.isEmpty else { continue }
            guard stage.manager.roomCount > 0 else { continue }
            let viewer = player.seat.map { Viewer.seat($0) } ?? .spectator
            // Only the frame of the present version: earlier ones show another state of the table.
            if let bytes = player.frames[stage.table.version], player.isIn {
                framesChecked += 1
                if let leak = Leak.find(in: bytes, for: viewer, stage.table) {
                    leaks.append("\(viewer) at \(stage.table.version): \(leak)")
                }
            }
            for case .message(let message) in player.received where message["state"]?.members != nil
            {
                guard message["version"] == .int(Int64(stage.table.version)) else { continue }
                framesChecked += 1
                if let leak = Leak.find(in: message.bytes, for: viewer, stage.table) {
                    leaks.append("\(viewer) joined at \(stage.table.version): \(leak)")
                }
            }
        }
        stage.forget()
    }
}
