import JSON
import Testing

@Suite struct EncodableTests {
    private func text(_ value: some Encodable) -> String {
        String(decoding: value.encodedJSON, as: UTF8.self)
    }

    @Test func `members keep their order, and nil of any type is null`() {
        struct Inner: Encodable { var x = 1 }
        struct Outer: Encodable {
            var z: String?
            var y: Int?
            var x: UInt32?
            var w: Double?
            var v: Bool?
            var u: Inner?
            var list = [Inner(), nil]
            var last = UInt64.max
        }
        #expect(
            text(Outer())
                == #"{"z":null,"y":null,"x":null,"w":null,"v":null,"u":null,"#
                + #""list":[{"x":1},null],"last":18446744073709551615}"#)
    }

    @Test func `a whole number has no fraction, and one that is not finite is null`() {
        #expect(text([2, 0.25, Double.nan, .infinity]) == "[2,0.25,null,null]")
    }

    @Test func `names are in snake case, and lead back to their properties`() {
        enum Key: String, CodingKey, CaseIterable {
            case ownName, ageSeconds, commitP99Seconds, per1000Matches, shortMinutes28d
        }
        let names = Key.allCases.map(JSONName.name(of:))
        #expect(
            names == [
                "self", "age_seconds", "commit_p99_seconds", "per_1000_matches",
                "short_minutes_28d",
            ])
        #expect(
            names.map { JSONName.property(for: $0).stringValue } == Key.allCases.map(\.rawValue))
    }
}
