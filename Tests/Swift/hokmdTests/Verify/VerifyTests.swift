import Core
import Game
import JSON
import PlayerProtocol
import Testing

@testable import hokmd

@Suite struct VerifyTests {
    /// The frames that a spectator of a whole match was sent, a line each.
    private func saved(target: Int = 2, rules: HouseRules = HouseRules(), secret: UInt8 = 3) throws
        -> [String]
    {
        var options = TableOptions()
        options.target = target
        options.houseRules = rules
        let secret = try #require(Seed(bytes: [UInt8](repeating: secret, count: 32)))
        var table = Table(
            identity: TableIdentity(
                room: try #require(RoomCode("K7M2QX")), options: options, secret: secret))
        var generator = SplitMix64(seed: 4)
        for seat in options.seats { try table.apply(.sitBot, by: seat, at: 0) }
        var lines: [String] = []
        func save(_ events: [Event]) {
            let frame = EventFrame.json(events, version: table.version, for: .spectator)
            lines.append(String(decoding: frame ?? [], as: UTF8.self))
        }
        save(try table.apply(.start, by: Seat.all[0], at: 0))
        while let turn = table.turn {
            if let events = try? table.apply(.house(.redeal), by: turn.seat, at: 0) { save(events) }
            let view = table.view(for: .seat(turn.seat))
            let move = try #require(Bot(.easy).choose(view, using: &generator))
            save(try table.apply(move, by: turn.seat, at: 0))
        }
        return lines
    }

    private func verify(_ text: String) throws -> [SavedHands.Verdict] {
        var hands = SavedHands()
        try SavedEvents.read(Array(text.utf8)) { try hands.verify($0) }
        return hands.verdicts
    }

    @Test func `an honest match is verified, hand by hand, as lines and as an array`() throws {
        let lines = try saved()
        let verdicts = try verify(lines.joined(separator: "\n"))
        #expect(verdicts.map(\.hand) == Array(1...verdicts.count) && verdicts.count >= 1)
        #expect(verdicts.allSatisfy { $0.playsChecked >= 28 && Set($0.deck).count == 52 })
        #expect(try verify("[\(lines.joined(separator: ","))]") == verdicts)
    }

    @Test func `another seed than the promised one is found`() throws {
        let text = try saved().joined(separator: "\n")
        let start = try #require(text.firstRange(of: "\"seed\":\"")).upperBound
        var forged = text
        forged.replaceSubrange(start...start, with: text[start] == "0" ? "1" : "0")
        #expect(throws: SavedHands.Fault.broken(hand: 1)) { try verify(forged) }
    }

    @Test func `a card that the deck did not give is found`() throws {
        let lines = try saved()
        let index = try #require(lines.firstIndex { $0.contains(#""type":"played","seat":1"#) })
        var forged = lines
        forged[index] = lines[index].replacing(
            #""type":"played","seat":1"#, with: #""type":"played","seat":2"#)
        #expect(throws: SavedHands.Fault.self) { try verify(forged.joined(separator: "\n")) }
    }

    /// One hand that has a new deal.
    private func redealt(players: Int) throws -> [String] {
        let rules = HouseRules(players: players, allowsNoTrump: true, allowsRedeal: true)
        for secret in UInt8(1)...100 {
            let lines = try saved(target: 1, rules: rules, secret: secret)
            if lines[1].contains("redeal") { return lines }
        }
        return []
    }

    @Test(arguments: 2...4) func `a hand with house rules is verified`(players: Int) throws {
        let text = try redealt(players: players).joined(separator: "\n")
        let verdict = try #require(verify(text).first)
        #expect(verdict.playsChecked >= 7 * players)
        #expect(verdict.deck.count == (players == 3 ? 51 : 52))
        #expect(throws: SavedHands.Fault.foreignRedeal(hand: 1)) {
            try verify(text.replacing(#""cards":["#, with: #""cards":["AS","#))
        }
    }

    @Test func `a card that its player discarded from the stock is found`() throws {
        let text = try redealt(players: 2).joined(separator: "\n")
        #expect(throws: SavedHands.Fault.self) {
            try verify(text.replacing(#""kept":true"#, with: #""kept":false"#))
        }
    }

    @Test func `a state stands for the events that a client missed`() throws {
        var lines = try redealt(players: 2)
        lines[1..<15] = [#"{"type":"joined","state":{"hand":1,"redealt":true,"seats":[{},{}]}}"#]
        #expect(try verify(lines.joined(separator: "\n")).count == 1)
        let later =
            try [#"{"type":"joined","state":{"hand":1,"match":2}}"#] + saved(target: 1)[5...]
        #expect(try verify(([lines[0]] + later).joined(separator: "\n")) == [])
    }

    @Test func `a void hand is left out, and the new deal is verified from its state`() throws {
        let lines = try saved(target: 4)
        let second = try #require(lines.firstIndex { $0.contains(#""type":"deal","hand":2"#) })
        var events: [JSONValue] = []
        try SavedEvents.read(Array(lines[second].utf8)) { events.append($0) }
        var state = try #require(events.first { $0["type"] == "deal" })
        state["phase"] = "choosing_trump"
        state["hakem"] = events.first { $0["type"] == "hakem" }?["seat"]
        let joined = #"{"type":"joined","state":\#(state)}"#
        let verdicts = try verify(
            (lines[..<10] + [joined] + lines[(second + 1)...]).joined(separator: "\n"))
        #expect(verdicts == Array(try verify(lines.joined(separator: "\n")).dropFirst()))
    }

    @Test func `hands and faults of a rematch have its number`() throws {
        let first = try saved(target: 1) + [#"{"type":"rematch","match":2}"#]
        let second = try redealt(players: 3)
        let verdicts = try verify((first + second).joined(separator: "\n"))
        #expect(
            verdicts.map { $0.description.prefix { $0 != ":" } } == ["hand 1", "match 2, hand 1"])
        let other = try saved(target: 1, secret: 200)[0]
        #expect(throws: SavedHands.Fault.inRematch(2, .broken(hand: 1))) {
            try verify((first + [other] + second.dropFirst()).joined(separator: "\n"))
        }
    }

    @Test func `frames may be indented, and come from files that were joined`() throws {
        let lines = try saved(target: 1)
        let joined = lines.map { $0.replacing(",", with: ",\n ") }.joined(separator: "\n\u{FEFF}")
        #expect(try verify(joined) == verify(lines.joined(separator: "\n")))
        let fault = #expect(throws: SavedEvents.Fault.self) { try verify("{}\n[\n {},\n]") }
        #expect(fault?.description.hasPrefix("line 3, column 4: not JSON: a trailing") == true)
    }

    @Test func `what is not JSON is named by its line`() {
        #expect(throws: SavedEvents.Fault.self) { try verify("{\"type\":\"pong\"}\n{oops") }
    }
}
