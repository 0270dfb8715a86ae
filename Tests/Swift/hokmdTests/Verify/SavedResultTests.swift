import Game
import JSON
import Platform
import TestSupport
import Testing

@testable import hokmd

@Suite struct SavedResultTests {
    /// A match to three points, in which hand 2 was dealt anew after a restart.
    private func result() throws -> JSONValue {
        let room = try #require(RoomCode("K7M2QX"))
        func hand(_ number: UInt8, winner: JSONValue, _ kot: JSONValue, _ points: JSONValue) throws
            -> JSONValue
        {
            let seed = try #require(Seed(bytes: [UInt8](repeating: number, count: 32)))
            let commitment = Commitment(seed: seed, room: room, hand: Int(number))
            return [
                "hand": .int(Int64(number)), "hakem": 0, "winner": winner, "kot": kot,
                "points": points, "commitment": .string(Hex.encode(commitment.bytes)),
                "seed": .string(Hex.encode(seed.bytes)),
            ]
        }
        return [
            "id": "m1", "room": "K7M2QX", "ref": nil, "reason": "completed", "winner": 1,
            "score": [2, 3], "seats": [[:], [:], [:], [:]],
            "hands": [
                try hand(1, winner: 0, "kot", 2), try hand(3, winner: 1, "hakem_kot", 3),
            ],
        ]
    }

    private func verify(_ text: String) throws -> [String] {
        var list = SavedResult.List()
        try SavedEvents.read(Array(text.utf8)) { try list.verify($0) }
        return list.results.map(\.description)
    }

    @Test func `a result is accepted in each of its forms, and a repeat counts once`() throws {
        let result = try result()
        let match: JSONValue = ["id": "m1", "state": "ended", "result": result]
        let forms: [JSONValue] = [
            result, ["type": "match.ended", "data": result], match,
            ["state": "Ended", "result": result], ["result": result],
            ["matches": [match, ["id": "m2", "state": "playing", "result": nil]]],
        ]
        let verdict = [
            "match m1: completed, team 1 won, 2:3, 2 hands dealt as promised; it has no record, "
                + "so its moves, its players and who won each hand are not checked"
        ]
        for form in forms { #expect(try verify("\(form)".replacing(",", with: ",\n")) == verdict) }
        let other: JSONValue = ["type": "match.started", "data": ["id": "m2"]]
        #expect(try verify((forms + [other]).map(\.description).joined(separator: "\n")) == verdict)
    }

    @Test(arguments: [
        (#""seed":"01"#, #""seed":"02"#, "hand 1: the seed"),
        ("K7M2QX", "K7M2QY", "hand 1: the seed"),
        (#""hand":3"#, #""hand":2"#, "hand 2: the seed"),
        (#""hand":3"#, #""hand":1"#, "out of order"),
        (#""hand":3"#, #""hand":-3"#, "malformed"),
        (#""points":2"#, #""points":3"#, "hand 1: its points"),
        (#""kot":"kot""#, #""kot":"none""#, "hand 1: its points"),
        (#""winner":0"#, #""winner":1"#, "hand 1: its points"),
        (#""winner":0"#, #""winner":2"#, "malformed"),
        ("[2,3]", "[2,7]", "give [2, 3]"),
        (#""winner":1,"score""#, #""winner":0,"score""#, "its winner"),
        (#""winner":1,"score""#, #""winner":null,"score""#, "its winner"),
        ("completed", "cancelled", "its winner"),
        ("completed", "no_show", "its winner"),
        ("completed", "won", "unknown"),
    ])
    func `a changed result is found`(old: String, new: String, fault: String) throws {
        let forged = try result().description.replacing(old, with: new)
        let error = #expect(throws: SavedResult.Fault.self) { try verify(forged) }
        #expect(error?.description.contains(fault) == true, "\(String(describing: error))")
    }

    @Test func `the golden result with a record of version 1 is replayed`() throws {
        let path = Checkout.fixtures + "/Formats/result-record-1.json"
        let text = String(decoding: try File.read(path, bytesMax: 4_096), as: UTF8.self)
        #expect(
            try verify(text) == [
                "match m1: completed, team 1 won, 0:2, 2 hands dealt as promised, 98 moves replayed"
            ])
    }

    @Test func `a conceded match needs a winner, who may be behind`() throws {
        var conceded = try result()
        (conceded["reason"], conceded["winner"]) = ("conceded", 0)
        #expect(try verify("\(conceded)").count == 1)
        conceded["winner"] = JSONValue.null
        #expect(throws: SavedResult.Fault.self) { try verify("\(conceded)") }
    }

    @Test func `two valid results of one match are found`() throws {
        let first = try result()
        var second = first
        (second["reason"], second["winner"]) = ("forfeit", 0)
        #expect(try verify("\(second)").count == 1)
        #expect(throws: SavedResult.Fault(description: "match m1: it has two different results")) {
            try verify("\(first)\n\(second)")
        }
    }
}
