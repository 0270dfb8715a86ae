import Game
import JSON
import TestSupport
import Testing

@testable import Referee

/// The referee and the game implement docs/playing.md#house-rules independently, and must agree.
@Suite struct HouseRuleFaultTests {
    private func match(players: Int, seed: UInt8) throws -> TableScript {
        let rules = HouseRules(players: players, allowsNoTrump: true, allowsRedeal: true)
        var script = try TableScript(rules, seed: seed)
        try script.play()
        return script
    }

    /// The first match that has an event of this type.
    private func steps(players: Int = 2, with type: String) throws -> [Step] {
        for seed in UInt8(1)...100 {
            let steps = try match(players: players, seed: seed).steps
            if steps.contains(where: { $0.received?.has(type) == true }) { return steps }
        }
        return []
    }

    @Test(.tier(.check), arguments: 2...4) func `the game's matches have no fault`(players: Int)
        throws
    {
        var missing: Set = ["trump", "saras", "naras", "tak_naras", "redeal"]
        for seed in UInt8(1)...100 where !missing.isEmpty {
            let script = try match(players: players, seed: seed)
            #expect(script.referee.faults == [] && script.referee.isOver, "seed \(seed)")
            missing.subtract(script.played.compactMap { ($0["call"] ?? $0["type"])?.string })
        }
        #expect(missing == [])
    }

    @Test(
        arguments: [
            ([7, 0, 0], 0), ([7, 1, 0], nil), ([7, 4, 3], nil), ([4, 7, 4], 1), ([8, 8, 0], nil),
            ([8, 1, 8], 1), ([6, 6, 5], 2), ([0, 1, 9], 2),
        ] as [([Int], Int?)])
    func `a hand of three ends when its winner is certain`(tricks: [Int], winner: Int?) {
        #expect(RefereeRules(options: ["players": 3]).winner(with: tricks) == winner)
    }

    typealias Case = RuleFaultTests.Case

    @Test(arguments: [
        Case(requirement: .houseRule, type: "redeal") {
            $0["cards"] = ["JS", "2H", "3H", "4H", "5H"]
        },
        Case(requirement: .trickWinner, type: "no_trump") {
            $0["call"] = $0["call"] == "saras" ? "naras" : "saras"
        },
        Case(requirement: .turn, type: "discarded") { $0["seat"] = $0["seat"] == 0 ? 1 : 0 },
        Case(requirement: .malformed, type: "drew") { $0["seat"] = 2 },
        Case(requirement: .stock, type: "drew") { $0["stock"] = 41 },
        Case(requirement: .leak, type: "discarded") { $0["card"] = "AS" },
        Case(requirement: .stock, type: "offer") { $0 = nil },
        Case(requirement: .stock, type: "burned") { $0 = nil },
        Case(requirement: .stock, type: "offer") { $0["card"] = $0["card"] == "AS" ? "KS" : "AS" },
        Case(requirement: .stock, type: "burned") { $0["card"] = $0["card"] == "AS" ? "KS" : "AS" },
    ])
    func `a wrong event is found`(_ test: Case) throws {
        let steps = try steps(with: test.type).changing("events", where: { $0.has(test.type) }) {
            $0.change(test.type, test.change)
        }
        #expect(faults(in: steps).map(\.requirement).contains(test.requirement))
    }

    @Test(arguments: ["no_trump", "redeal"])
    func `a rule that the table lacks is found`(rule: String) throws {
        let steps = try steps(with: rule).changing("joined") {
            $0["state"]?["options"]?[rule] = false
        }
        #expect(faults(in: steps).map(\.requirement).contains(.houseRule))
    }

    @Test func `a hakem who gives back other cards than the own is found`() throws {
        let steps = try (0...4).reduce(steps(with: "redeal")) { steps, viewer in
            steps.changing("events", of: viewer, where: { $0.has("redeal") }) {
                $0.change("redeal") { $0["cards"] = ["2H", "3H", "4H", "5H", "6H"] }
            }
        }
        #expect(faults(in: steps).map(\.requirement) == [.houseRule])
    }

    @Test(arguments: ["offer", "burned"], [0, 4])
    func `a card of the stock for the wrong viewer is found`(type: String, viewer: Int) throws {
        let steps = try steps(with: "drew").changing(
            "events", of: viewer, where: { $0.has("played") }
        ) {
            $0["events"] = .array(
                [["type": .string(type), "card": "AS"]] + ($0["events"]?.array ?? []))
        }
        #expect(faults(in: steps).map(\.requirement).contains(.privateCards))
    }

    @Test func `the two of clubs is found among three players`() throws {
        let steps = try steps(players: 3, with: "cards").changing(
            "events", where: { $0.has("cards") }
        ) {
            $0.change("cards") { $0["cards"] = ["2C", "3C", "4C", "5C", "6C"] }
        }
        #expect(faults(in: steps).first?.requirement == .dealing)
    }

    @Test(arguments: [false, true])
    func `a call may be refused only where it is not allowed`(isAllowed: Bool) throws {
        var script = try TableScript(HouseRules(allowsNoTrump: isAllowed))
        try script.play(moves: 0)
        script.add(.sent(0, Move.noTrump(.naras, hand: 1, ply: 0).message(id: 1)))
        script.add(.received(0, ["type": "error", "re": 1, "code": "not_allowed", "message": ""]))
        #expect(script.referee.faults.map(\.requirement) == (isAllowed ? [.wrongRefusal] : []))
    }
}
