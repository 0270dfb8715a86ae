import JSON
import Platform
import RoomMessages
import TestSupport
import Testing

@testable import hokmd

/// In the forms, `@` stands for a record and `%` for its result.
@Suite struct SavedFileTests {
    private let result: String
    private let record: String

    init() throws {
        let value = try JSONValue.parse(
            File.read(Checkout.fixtures + "/Formats/result-record-1.json", bytesMax: 4_096))
        let file = try #require(try MatchRecord(of: value)).file(result: value.bytes)
        result = value.description
        record = String(decoding: file, as: UTF8.self)
    }

    private func verify(_ form: String) throws -> [String] {
        try SavedFile.verify(
            Array(form.replacing("@", with: record).replacing("%", with: result).utf8))
    }

    @Test(arguments: [
        "@", "@@", "@\n%", "[@]", "[[@],@]", #"{"saved":[@],"at":1}"#, #"{"type":"log","body":@}%"#,
        #"{"result":%,"record":@}"#, #"{"matches":[],"cursor":null,"more":@}%"#,
    ])
    func `a record is checked wherever it is`(form: String) throws {
        #expect(try verify(form).last?.hasSuffix("98 moves replayed") == true)
        let edits = [
            record.replacing(#""by":"bot""#, with: #""by":"player""#, maxReplacements: 1),
            record.replacing(#""version":1"#, with: #""version":1,"note":1"#),
            record.replacing(#""version":1"#, with: #""version":2,"version":1"#),
            record.dropLast() + #",{"type":"pong"}]"#,
        ]
        for edited in edits {
            #expect(throws: (any Error).self) {
                try verify(form.replacing("@", with: edited, maxReplacements: 1))
            }
        }
    }

    @Test func `a player's copy is checked as far as it goes, and stands for no result`() throws {
        let copy = record.replacing(result, with: #"{"seats":[{"name":"A"}]}"#)
        let verdicts = try verify(copy)
        #expect(verdicts.count > 1 && verdicts.last?.hasPrefix("a player's copy") == true)
        #expect(throws: SavedFile.Fault.self) { try verify(copy + "%") }
    }

    @Test func `a match that has reached its time limit is won by its leader`() throws {
        var members = try #require(try JSONValue.parse(Array(result.utf8)).members)
        members.removeAll { ["record", "seats", "reason", "winner"].contains($0.key) }
        let rest = JSONValue.object(members).description.dropFirst()
        let verified = (0...1).filter {
            let start = #"{"reason":"time_limit","winner":\#($0),"seats":[{},{},{},{}],"#
            return (try? verify(start + rest)) != nil
        }
        #expect(verified.count == 1)
    }

    @Test func `a record may be split into lines, but may not lose a part`() throws {
        let parts =
            try JSONValue.parse(Array(record.utf8), depthMax: 32).array?.map(\.description) ?? []
        #expect(try verify(parts.joined(separator: "\n")) == verify("@"))
        for rest in [parts.dropLast(), parts.dropFirst()] {
            #expect(throws: SavedFile.Fault.self) {
                try verify("@[\(rest.joined(separator: ","))]")
            }
        }
    }

    @Test(arguments: [
        #"{"id":"m1","state":"ended","ref":{"stake":50},"result":%}"#, #"{"id":17,"result":%}"#,
        #"{"type":"match.ended","timestamp":"2026-12-31T09:01:04Z","data":%}"#,
        #"%{"type":"alarm","data":{"state":"ended"}}{"type":"scaling","data":{"reason":"x"}}"#,
        #"%{"matches":[{"id":"m2","room":"A","state":"playing","ref":{"record":"x","record":1}}]}"#,
        #"%{"error":"not_found","reason":"x"}{"matches":[],"cursor":null}"#,
    ])
    func `the other messages of hokmd may stand beside a result`(form: String) throws {
        #expect(try verify(form).count == 1)
    }

    @Test(arguments: [
        "%7", #"%"text""#, #"%{"winner":0}"#, "[%,null]", #"{"a":%,"b":{"winner":0}}"#,
        #"{"id":"m2","state":"ended","result":%}"#, #"{"state":"playing","result":%}"#,
        #"{"ref":{"stake":5},"result":%}"#, #"{"result":1,"result":%}"#,
        #"{"matches":[],"matches":[%]}"#, #"{"type":"match.ended","winner":0,"data":%}"#,
        #"{"type":"match.ended","timestamp":"2026-12-30T09:01:04Z","data":%}"#,
        #"%{"type":"replay","match":1,"events":[{"type":"hand"}]}"#,
    ])
    func `a value that is unknown or contradicts the result fails the check`(form: String) {
        #expect(throws: (any Error).self) { try verify(form) }
    }

    @Test(arguments: [
        #"{"type":"match.Ended","data":#}"#, #"{"error":"x","result":#}"#,
        #"{"matches":[%],"x":#}"#,
    ])
    func `no envelope hides an edited result`(form: String) {
        let edited = result.replacing("Mina", with: "Nina")
        #expect(throws: SavedFile.Fault.self) {
            try verify("%" + form.replacing("#", with: edited))
        }
    }
}
