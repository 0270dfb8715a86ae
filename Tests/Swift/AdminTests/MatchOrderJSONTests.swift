import Calls
import Core
import FaultInjection
import Game
import RoomMessages
import Testing

@testable import Admin
@testable import NodeAdmin

@Suite struct MatchOrderJSONTests {
    private static let seats = #""seats":[{"user":"a"},{"bot":"easy"}]"#
    private static let whole = """
        {"seats":[{"user":"u1"},{"user":42},{"bot":"strong"}],
         "options":{"target":3,"turn_seconds":0,"players":3,"no_trump":true,"redeal":true},
         "join_within":"1.5m","on_absence":"forfeit","watchers":true,"ref":{"stake":[50,"é"]}}
        """

    private func order(_ text: String) throws(AdminRefusal) -> MatchOrder {
        try MatchOrder(json: Array(text.utf8))
    }

    private func order(with members: String) throws(AdminRefusal) -> MatchOrder {
        try order("{\(Self.seats),\(members)}")
    }

    private func reason(_ text: String) -> String {
        let error = #expect(throws: AdminRefusal.self) { try order(text) }
        return error?.code == .invalid ? error?.reason ?? "" : ""
    }

    @Test func `every member is read`() throws {
        let order = try order(Self.whole)
        #expect(order.seats == [.user("u1"), .user("42"), .bot(.strong)])
        #expect(order.options.target == 3 && order.options.turnSeconds == 0)
        #expect(
            order.options.houseRules
                == HouseRules(players: 3, allowsNoTrump: true, allowsRedeal: true))
        #expect(
            order.joinWithin == .seconds(90) && order.onAbsence == .forfeit && order.allowsWatchers)
        #expect(order.ref == Array(#"{"stake":[50,"é"]}"#.utf8))
    }

    @Test func `only the seats are required, and null counts as missing`() throws {
        let order = try order(with: #""options":null,"join_within":null,"ref":null"#)
        var expected = MatchOrder(seats: [.user("a"), .bot(.easy)], digest: order.digest)
        expected.options.houseRules.players = 2
        #expect(order == expected)
    }

    @Test(arguments: [
        (#""seat":1"#, "seat is unknown"), (#""seats":[]"#, "seats is repeated"),
        (#""options":[1]"#, "options must be an object"),
        (#""options":{"target":26}"#, "options.target must be an integer from 1 to 25"),
        (#""options":{"turn_seconds":1.5}"#, "options.turn_seconds must be an integer"),
        (#""options":{"players":4}"#, "options.players must be the number of seats, 2"),
        (#""options":{"public":true}"#, "options.public is unknown"),
        (#""options":{"redeal":1}"#, "options.redeal must be true or false"),
        (#""join_within":0"#, "join_within must be a time"),
        (#""join_within":60000000"#, "join_within must be a time"),
        (#""join_within":"1m30""#, "join_within must be a time"),
        (#""join_within":true"#, "join_within must be a time"),
        (#""join_within":"999ms""#, "join_within must be a time"),
        (#""join_within":"25h""#, "join_within must be a time"),
        (#""on_absence":"wait""#, "on_absence must be one of bot, forfeit"),
        (#""watchers":"no""#, "watchers must be true or false"),
        (#""ref":"\ud800""#, "the body: half a surrogate"), (#""ref":"#, "the body: not JSON"),
    ])
    func `an error names its member`(members: String, start: String) {
        #expect(reason("{\(Self.seats),\(members)}").hasPrefix(start))
    }

    @Test(arguments: [
        (#"{"user":"a"}"#, "seats must be a list of 2 to 4"),
        ("1,2,3,4,5", "seats must be a list of 2 to 4"),
        (#"{"user":"a"},"b""#, "seats[1] must be an object"),
        (#"{"user":"a"},{}"#, "seats[1] must be an object with either user or bot"),
        (#"{"user":"a","bot":"easy"},{}"#, "seats[0] must be an object with either"),
        (#"{"user":""},{}"#, "seats[0].user must be a text of 1 to 128 bytes"),
        (#"{"user":"\#(String(repeating: "é", count: 65))"},{}"#, "seats[0].user must be"),
        (#"{"user":"a"},{"bot":true}"#, "seats[1].bot must be one of easy, normal, strong"),
        (#"{"user":"7"},{"user":7}"#, "seats[1].user has another seat already"),
        (#"{"bot":"easy"},{"bot":"easy"}"#, "seats must have at least one user"),
    ])
    func `an error names its seat`(seats: String, start: String) {
        #expect(reason(#"{"seats":[\#(seats)]}"#).hasPrefix(start))
    }

    @Test func `two forms of a letter are two users`() throws {
        #expect(try order(#"{"seats":[{"user":"\u00e9"},{"user":"e\u0301"}]}"#).seats.count == 2)
    }

    @Test func `a ref keeps its digits, its order and its escapes`() throws {
        let ref = #"{"z":123456789012345678901234567890,"a":[1.10,1e2," \" \u0041"]}"#
        let spaced = ref.replacing(":", with: " :\n\t").replacing("]", with: " ] ")
        #expect(try order(with: #""ref": \#(spaced) ,"watchers":true"#).ref == Array(ref.utf8))
    }

    @Test func `a ref has at most 1024 bytes`() throws {
        let text = String(repeating: "x", count: 1_022)
        #expect(try order(with: #""ref":"\#(text)""#).ref.count == 1_024)
        #expect(reason(#"{\#(Self.seats),"ref":"\#(text)x"}"#).hasPrefix("ref may have at most"))
    }

    @Test func `the digest ignores white space, escapes and the order of keys only`() throws {
        let digest = try order(with: #""ref":{"a":"x","b":[9007199254740992,2]}"#).digest
        let same = #" { "ref" : {"b":[ 9007199254740992,2 ],"\u0061":"\u0078"}, \#(Self.seats) }"#
        #expect(try order(same).digest == digest)
        for other in ["[9007199254740993,2]", "[2,9007199254740992]", #"["9007199254740992",2]"#] {
            #expect(try order(with: #""ref":{"a":"x","b":\#(other)}"#).digest != digest)
        }
    }

    @Test(arguments: ["90", "90.0", #""90""#, #""1m30s""#, #""90s""#, #""1.5m""#, #""90000ms""#])
    func `the time to join is a number of seconds or a text`(time: String) throws {
        #expect(try order(with: #""join_within":\#(time)"#).joinWithin == .seconds(90))
    }

    @Test func `the digest stays what earlier releases have stored`() throws {
        #expect(try order(with: #""ref":1"#).digest == 0x65AFC23A0469A6EB)
    }

    @Test func `a damaged order is refused, or reaches a server as it was read`() throws {
        var random = SplitMix64(seed: TestSeed.value)
        let original = Array(Self.whole.utf8)
        var accepted = 0
        for _ in 0..<2_000 {
            var bytes = original
            let index = Int.random(in: bytes.indices, using: &random)
            let replacement = Array(#"0129-e"\,:{}[] "#.utf8).shuffled(using: &random)
            bytes[index...index] = replacement.prefix(.random(in: 0...2, using: &random))
            guard let order = try? MatchOrder(json: bytes) else { continue }
            let request = MatchRequest(id: "m", .order(order), lineage: 1)
            let encoded = request.encode()
            #expect(
                try MatchRequest(decoding: encoded.span.bytes) == request, "SEED=\(TestSeed.value)")
            accepted += 1
        }
        #expect(accepted > 20)
    }
}
