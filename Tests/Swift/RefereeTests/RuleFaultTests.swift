import JSON
import TestSupport
import Testing

@testable import Referee

/// A server with wrong rules, which sends the same wrong events to all viewers.
@Suite struct RuleFaultTests {
    /// A kind of fault, with a change of an event that causes it.
    struct Case: CustomTestStringConvertible, Sendable {
        let requirement: Fault.Requirement
        let type: String
        var count = 1
        let change: @Sendable (inout JSONValue) -> Void

        var testDescription: String { "\(requirement) by \(type)" }
    }

    @Test(
        .tier(.check),
        arguments: [
            Case(requirement: .hakemDraw, type: "hakem") { $0["draw"] = [] },
            Case(requirement: .hakemDraw, type: "hakem") {
                $0["seat"] = .int((Int64($0.seat("seat")!) + 1) % 4)
            },
            Case(requirement: .hakemDraw, type: "hakem") {
                $0["draw"] = .array($0["draw"]!.array! + [["seat": 0, "card": "2S"]])
            },
            Case(requirement: .hakemDraw, type: "hakem") {
                $0["draw"] = .array(
                    $0["draw"]!.array!.dropLast() + [["seat": $0["seat"]!, "card": "2S"]])
            },
            Case(requirement: .hakemDraw, type: "hakem", count: 2) {
                $0["draw"] = [["seat": 0, "card": "AS"]]
            },
            Case(requirement: .hakemRotation, type: "hakem", count: 2) {
                $0["seat"] = .int((Int64($0.seat("seat")!) + 2) % 4)
            },
            Case(requirement: .eventOrder, type: "hakem") { $0 = nil },
            Case(requirement: .eventOrder, type: "deal", count: 2) { $0 = nil },
            Case(requirement: .eventOrder, type: "turn", count: 5) { $0 = nil },
            Case(requirement: .eventOrder, type: "trick", count: 2) { $0 = nil },
            Case(requirement: .eventOrder, type: "trump") { $0 = nil },
            Case(requirement: .eventOrder, type: "played", count: 4) { $0 = nil },
            Case(requirement: .eventOrder, type: "hand") { $0 = nil },
            Case(requirement: .eventOrder, type: "match") { $0 = nil },
            Case(requirement: .handNumber, type: "deal") { $0["hand"] = 5 },
            Case(requirement: .handNumber, type: "deal", count: 2) { $0["hand"] = 1 },
            Case(requirement: .commitment, type: "deal") { $0["commitment"] = nil },
            Case(requirement: .commitment, type: "deal") { $0["commitment"] = "xyz" },
            Case(requirement: .reveal, type: "hand") { $0["reveal"] = nil },
            Case(requirement: .turn, type: "turn", count: 3) {
                $0["seat"] = .int((Int64($0.seat("seat")!) + 1) % 4)
            },
            Case(requirement: .turn, type: "turn", count: 3) { $0["ply"] = 51 },
            Case(requirement: .turn, type: "turn", count: 3) { $0["hand"] = 9 },
            Case(requirement: .turn, type: "turn", count: 3) { $0["action"] = "trump" },
            Case(requirement: .deadline, type: "turn", count: 3) { $0["deadline_ms"] = 308_001 },
            Case(requirement: .trump, type: "trump") {
                $0["seat"] = .int((Int64($0.seat("seat")!) + 1) % 4)
            },
            Case(requirement: .turn, type: "played", count: 6) {
                $0["seat"] = .int((Int64($0.seat("seat")!) + 2) % 4)
            },
            Case(requirement: .trickWinner, type: "trick", count: 2) {
                $0["winner"] = .int((Int64($0.seat("winner")!) + 2) % 4)
            },
            Case(requirement: .trickCount, type: "trick", count: 2) { $0["tricks"] = [3, 3] },
            Case(requirement: .handResult, type: "hand") { $0["points"] = 4 },
            Case(requirement: .handResult, type: "hand") { $0["kot"] = "half" },
            Case(requirement: .handResult, type: "hand") { $0["score"] = [5, 5] },
            Case(requirement: .handResult, type: "hand") {
                $0["winner"] = .int(1 - Int64($0["winner"]!.int!))
            },
            Case(requirement: .matchResult, type: "match") {
                $0["winner"] = .int(1 - Int64($0["winner"]!.int!))
            },
            Case(requirement: .matchResult, type: "match") { $0["score"] = [1, 1] },
            Case(requirement: .seating, type: "seated", count: 3) { $0["seat"] = 0 },
            Case(requirement: .malformed, type: "played", count: 2) { $0["card"] = "1S" },
            Case(requirement: .malformed, type: "played", count: 2) { $0["seat"] = 4 },
            Case(requirement: .malformed, type: "said") { $0["text"] = nil },
            Case(requirement: .leak, type: "turn", count: 4) { $0["next"] = ["cards": ["AS"]] },
            Case(requirement: .dealing, type: "cards") {
                $0["cards"] = .array(Array($0["cards"]!.array!.dropLast()))
            },
            Case(requirement: .dealing, type: "cards", count: 3) {
                $0["cards"] = .array(Array($0["cards"]!.array!.dropLast()))
            },
            Case(requirement: .dealing, type: "cards", count: 3) { $0 = nil },
        ])
    func `a server with wrong rules is found`(example: Case) {
        let steps = transcript(tamper: once(example.type, example.count, example.change))
        let found = faults(in: steps)
        #expect(found.contains { $0.requirement == example.requirement }, "\(found)")
    }

    @Test
    func `a player who does not follow suit is found by that viewer, and later by others`() {
        var simulator = Simulator(seed: 5)
        simulator.breaksSuit = true
        simulator.playMatch()
        let found = faults(in: simulator.steps).filter { $0.requirement == .followSuit }
        #expect(found.contains { $0.detail.contains("is played from") })
        #expect(found.contains { $0.detail.contains("did not follow that suit before") })
    }

    @Test func `a card that was played before or belongs to another player is found`() {
        var first: JSONValue = nil
        let again = transcript { event in
            guard event["type"]?.string == "played" else { return event }
            if first.isNull { first = event["card"] ?? nil }
            var event = event
            event["card"] = first
            return event
        }
        let laws = Set(faults(in: again).map(\.requirement))
        #expect(laws.isSuperset(of: [.cardTwice, .notInHand]))
    }

    @Test func `the same cards for two seats are found`() {
        var first: JSONValue = nil
        let steps = transcript { event in
            guard event["type"]?.string == "cards", event["cards"]?.array?.count == 13 else {
                return event
            }
            if first.isNull { first = event }
            return first
        }
        #expect(faults(in: steps).contains { $0.requirement == .privateCards })
    }

    @Test func `a change of the hakem's first five cards is found`() {
        var five: Set<String> = []
        let steps = transcript { event in
            guard event["type"]?.string == "cards", let cards = event["cards"]?.array else {
                return event
            }
            let texts = cards.compactMap(\.string)
            if cards.count == 5 { five = Set(texts) }
            guard cards.count == 13, let one = texts.first(where: five.contains),
                let other = Simulator.pack.first(where: { !texts.contains($0) })
            else { return event }
            return [
                "type": "cards", "cards": .array(texts.map { .string($0 == one ? other : $0) }),
            ]
        }
        #expect(faults(in: steps).contains { $0.requirement == .privateCards })
    }
}
