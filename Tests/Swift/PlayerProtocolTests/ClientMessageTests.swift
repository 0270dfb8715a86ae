import Core
import Game
import JSON
import TestSupport
import Testing

@testable import PlayerProtocol

@Suite struct ClientMessageTests {
    private static let room = RoomCode("ABC234")!

    private static let good: [(String, PlayerMessage.Body)] = [
        (#"{"type":"create","name":"Ana"}"#, .create(name: "Ana", TableOptions())),
        (#"{"type":"create","name":"Ana","options":null}"#, .create(name: "Ana", TableOptions())),
        (#"{"name":" Ana\n","type":"create"}"#, .create(name: "Ana", TableOptions())),
        (
            #"{"type":"create","name":"a","options":{"target":25,"turn_seconds":0,"bots_after":0,"#
                + #""public":true,"new":[{}]}}"#,
            .create(name: "a", options(25, 0, 0, true))
        ),
        (
            #"{"type":"create","name":"a","options":{"bots_after":null,"target":1}}"#,
            .create(name: "a", options(1, 30, nil, false))
        ),
        (
            #"{"type":"join","room":"ABC234","name":"b"}"#,
            .join(room, name: "b", nil)
        ),
        (
            #"{"type":"join","room":"abc234","name":"b","seat":3}"#,
            .join(room, name: "b", Seat(3))
        ),
        (
            #"{"type":"join","room":"abc234","name":"b","seat":null,"token":7}"#,
            .join(room, name: "b", nil)
        ),
        (#"{"type":"quick","name":"علی\u200cرضا"}"#, .quick(name: "علی\u{200C}رضا")),
        (#"{"type":"watch","room":"ABC234"}"#, .watch(room)),
        (#"{"type":"resume","token":"x","version":0}"#, .resume(token: "x", version: 0)),
        (
            #"{"type":"resume","version":9223372036854775807,"token":""}"#,
            .resume(token: "", version: UInt64(Int64.max))
        ),
        (#"{"type":"bots"}"#, .input(.bots)),
        (#"{"type":"trump","suit":"D"}"#, .input(.trump(.diamonds))),
        (#"{"type":"play","card":"QS"}"#, .input(.play(Card("QS")!, nil))),
        (
            #"{"type":"play","card":"TD","hand":3,"ply":51}"#,
            .input(.play(Card("TD")!, TurnMark(hand: 3, ply: 51)))
        ),
        (#"{"type":"play","card":"\u0032C"}"#, .input(.play(Card("2C")!, nil))),
        (#"{"type":"say","text":" hi there "}"#, .input(.say("hi there"))),
        (#"{"type":"emote","emote":"👏"}"#, .input(.emote("👏"))),
        (#"{"type":"leave"}"#, .input(.leave)),
        (" {\"\\u0074ype\" : \"ping\"}\n", .ping),
    ]

    private static func options(
        _ target: Int, _ turn: Int, _ bots: Int?, _ isPublic: Bool
    ) -> TableOptions {
        var options = TableOptions()
        options.target = target
        options.turnSeconds = turn
        options.botsAfterSeconds = bots
        options.isPublic = isPublic
        return options
    }

    @Test(arguments: good)
    func `a valid message is parsed`(text: String, body: PlayerMessage.Body) throws {
        #expect(try parse(text) == PlayerMessage(id: nil, body: body))
    }

    private enum LongKind: String, CaseIterable {
        case surrender
        case surrenderNow = "surrender_now"
        case long = "a_type_that_is_longer_than_any_small_string"
    }

    @Test(arguments: [
        "surrender", "surrender_now", "a_type_that_is_longer_than_any_small_string", "surrende",
        "surrenders",
    ])
    func `a type may have any length, and all of its letters count`(name: String) throws {
        let bytes = Array("\"\(name)\"".utf8)
        var scanner = try JSONScanner(bytes.span.bytes)
        let kind = try scanner.choice(among: LongKind.allCases)
        #expect(kind == LongKind(rawValue: name))
    }

    @Test(arguments: ClientMessageKind.allCases.map(\.rawValue))
    func `each type is known by its name in snake case`(name: String) {
        #expect(name.allSatisfy { $0.isLowercase || $0 == "_" })
        do throws(ClientMessageError) {
            _ = try parse(#"{"type":"\#(name)"}"#)
        } catch { #expect(error.code == .badMessage) }
    }

    private static let bad: [(String, ErrorCode)] = [
        ("", .badJSON), ("{", .badJSON), ("{}x", .badJSON), ("nul", .badJSON),
        (#"{"type":"ping",}"#, .badJSON), (#"{"type":"ping"} {}"#, .badJSON),
        (#"{"type":"\ud800"}"#, .unknownType), ("{\"type\":\"a\u{1}\"}", .badJSON),
        (String(repeating: "[", count: 4_096), .badJSON),
        ("[]", .badMessage), ("null", .badMessage), ("7", .badMessage), (#""ping""#, .badMessage),
        ("{}", .badMessage), (#"{"type":1}"#, .badMessage), (#"{"type":null}"#, .badMessage),
        (#"{"type":"ping","id":0}"#, .badMessage), (#"{"type":"ping","id":-1}"#, .badMessage),
        (#"{"type":"ping","id":1.5}"#, .badMessage), (#"{"type":"ping","id":"1"}"#, .badMessage),
        (#"{"type":"ping","id":9223372036854775808}"#, .badMessage),
        (#"{"type":""}"#, .unknownType), (#"{"type":"Ping"}"#, .unknownType),
        (#"{"type":"ping\u0000"}"#, .unknownType), (#"{"type":"pingpingping"}"#, .unknownType),
        (#"{"type":"ُping"}"#, .unknownType),
        (#"{"type":"create"}"#, .badMessage), (#"{"type":"create","name":7}"#, .badMessage),
        (#"{"type":"create","name":""}"#, .badName), (#"{"type":"create","name":" \t"}"#, .badName),
        (#"{"type":"quick","name":"1234567890123456789012345"}"#, .badName),
        (#"{"type":"quick","name":"a\u0007b"}"#, .badName),
        (#"{"type":"quick","name":"a\u202eb"}"#, .badName),
        (#"{"type":"quick","name":"\u200b\u200c"}"#, .badName),
        (#"{"type":"say","text":"\u2060"}"#, .badMessage),
        (#"{"type":"emote","emote":"\ufe0f"}"#, .badMessage),
        (#"{"type":"create","name":"a","options":{"target":0}}"#, .badMessage),
        (#"{"type":"create","name":"a","options":{"target":26}}"#, .badMessage),
        (#"{"type":"create","name":"a","options":{"target":7.5}}"#, .badMessage),
        (#"{"type":"create","name":"a","options":{"turn_seconds":301}}"#, .badMessage),
        (#"{"type":"create","name":"a","options":{"turn_seconds":-1}}"#, .badMessage),
        (#"{"type":"create","name":"a","options":{"bots_after":3601}}"#, .badMessage),
        (#"{"type":"create","name":"a","options":{"public":1}}"#, .badMessage),
        (#"{"type":"create","name":"a","options":[]}"#, .badMessage),
        (#"{"type":"join","name":"a"}"#, .badMessage),
        (#"{"type":"join","name":"a","room":"ABC23"}"#, .badRoom),
        (#"{"type":"join","name":"a","room":"ABC2345"}"#, .badRoom),
        (#"{"type":"join","name":"a","room":"ABCI34"}"#, .badRoom),
        (#"{"type":"join","name":"a","room":"ABC234","seat":4}"#, .badMessage),
        (#"{"type":"join","name":"a","room":"ABC234","seat":-1}"#, .badMessage),
        (#"{"type":"watch","room":{}}"#, .badMessage), (#"{"type":"watch","room":""}"#, .badRoom),
        (#"{"type":"resume","token":"x"}"#, .badMessage),
        (#"{"type":"resume","version":1}"#, .badMessage),
        (#"{"type":"resume","token":"x","version":-1}"#, .badMessage),
        (#"{"type":"resume","token":"x","version":1e-3}"#, .badMessage),
        (#"{"type":"trump"}"#, .badMessage), (#"{"type":"trump","suit":null}"#, .badMessage),
        (#"{"type":"trump","suit":1}"#, .badMessage), (#"{"type":"trump","suit":"s"}"#, .badSuit),
        (#"{"type":"trump","suit":"SH"}"#, .badSuit), (#"{"type":"trump","suit":""}"#, .badSuit),
        (#"{"type":"trump","suit":"spades and more"}"#, .badSuit),
        (#"{"type":"play"}"#, .badMessage), (#"{"type":"play","card":["AS"]}"#, .badMessage),
        (#"{"type":"play","card":"1S"}"#, .badCard), (#"{"type":"play","card":"SA"}"#, .badCard),
        (#"{"type":"play","card":"A"}"#, .badCard), (#"{"type":"play","card":"AS "}"#, .badCard),
        (#"{"type":"play","card":"♠A"}"#, .badCard), (#"{"type":"play","card":""}"#, .badCard),
        (#"{"type":"play","card":"AS","hand":1}"#, .badMessage),
        (#"{"type":"play","card":"AS","ply":1}"#, .badMessage),
        (#"{"type":"play","card":"AS","hand":1,"ply":52}"#, .badMessage),
        (#"{"type":"play","card":"AS","hand":-1,"ply":5}"#, .badMessage),
        (#"{"type":"play","card":"AS","hand":99999999999,"ply":5}"#, .badMessage),
        (#"{"type":"say"}"#, .badMessage), (#"{"type":"say","text":""}"#, .badMessage),
        (#"{"type":"say","text":"a\nb"}"#, .badMessage),
        (#"{"type":"emote","emote":""}"#, .badMessage), (#"{"type":"emote"}"#, .badMessage),
    ]

    @Test(arguments: bad)
    func `an invalid message gives the right error code`(text: String, code: ErrorCode) {
        #expect(throws: ClientMessageError(id: nil, code: code)) { try parse(text) }
        do throws(ClientMessageError) {
            _ = try parse(text)
        } catch { #expect((error.field != nil) == (code == .badMessage)) }
    }

    @Test(arguments: [
        (#"[]"#, "type"), (#"{"id":1}"#, "type"), (#"{"type":"ping","id":1.5}"#, "id"),
        (#"{"type":"create","options":{"target":7}}"#, "name"),
        (#"{"type":"create","options":{"target":7},"name":1}"#, "name"),
        (#"{"type":"create","name":"a","options":[]}"#, "options"),
        (#"{"type":"create","name":"a","options":{"players":5}}"#, "options.players"),
        (#"{"type":"quick","name":"a","key":"x"}"#, "key"),
        (#"{"type":"resume","token":"x"}"#, "version"), (#"{"type":"say","text":""}"#, "text"),
        (#"{"type":"play","card":"AS","hand":1}"#, "ply"), (#"{"type":"no_trump"}"#, "call"),
        (#"{"type":"arrange","seats":[0,"1"]}"#, "seats"), (#"{"type":"admit"}"#, "ticket"),
    ])
    func `a bad message names its field`(text: String, field: String) {
        let error = #expect(throws: ClientMessageError.self) { try parse(text) }
        let reply = String(decoding: error?.json() ?? [], as: UTF8.self)
        #expect(reply.contains(#""field":"\#(field)","message":"the field \#(field) "#))
    }

    @Test(arguments: [
        #"{"type":"join","id":1N,"room":"ABC234","name":"a","seat":2N,"picture":3N,"key":9007199254740991N}"#,
        #"{"type":"create","name":"a","options":{"target":7N,"turn_seconds":0N,"bots_after":5N,"players":3N}}"#,
        #"{"type":"resume","token":"x","version":12N}"#, #"{"type":"replay","hand":1N}"#,
        #"{"type":"play","card":"AS","hand":1N,"ply":0N}"#, #"{"type":"admit","ticket":4N}"#,
        #"{"type":"arrange","seats":[1N,0N]}"#,
        #"{"type":"visit","visitor":"0123456789abcdef","days":2N}"#,
    ])
    func `a whole number may have a point or an exponent`(template: String) throws {
        let messages = try ["", ".0", "e0"].map { try parse(template.replacing("N", with: $0)) }
        #expect(messages[1] == messages[0] && messages[2] == messages[0])
    }

    @Test func `the limits of texts count characters, not bytes`() throws {
        for (field, type, count) in [("text", "say", 200), ("name", "quick", 24)] {
            for character in ["x", "ش", "🂡"] {
                let longest = String(repeating: character, count: count)
                _ = try parse(#"{"type":"\#(type)","\#(field)":"\#(longest)"}"#)
                #expect(throws: ClientMessageError.self) {
                    try parse(#"{"type":"\#(type)","\#(field)":"\#(longest)\#(character)"}"#)
                }
            }
        }
    }

    @Test func `the id of an invalid message is reported`() throws {
        #expect(try parse(#"{"type":"ping","id":9223372036854775807}"#).id == .max)
        #expect(try parse(#"{"type":"ping","id":null}"#).id == nil)
        let wrong: [(String, ErrorCode)] = [
            (#"{"type":"fly","id":3}"#, .unknownType), (#"{"id":3,"type":{}}"#, .badMessage),
            (#"{"type":7,"id":3}"#, .badMessage), (#"{"id":3}"#, .badMessage),
            (#"{"type":"trump","suit":"X","id":3}"#, .badSuit),
            (#"{"type":"say","id":3,"text":"\ud83d"}"#, .badMessage),
        ]
        for (text, code) in wrong {
            #expect(throws: ClientMessageError(id: 3, code: code)) { try parse(text) }
        }
    }

    @Test func `no mutation of a message causes a trap`() {
        var generator = SplitMix64(seed: testSeed)
        let seeds = (Self.good.map(\.0) + Self.bad.map(\.0)).filter { $0.utf8.count < 300 }
            .map { Array($0.utf8) }
        let tokens = ["{", "}", "[", "]", "\"", ":", ",", "null", "-", "1e9", "\\u0000", "\\"]
            .map { Array($0.utf8) }
        var (readable, refused) = (0, 0)
        for _ in 0..<Rounds.sample(of: 100_000) {
            var bytes = seeds.randomElement(using: &generator)!
            for _ in 0..<Int.random(in: 1...3, using: &generator) {
                let place = Int.random(in: 0...bytes.count, using: &generator)
                switch Int.random(in: 0..<5, using: &generator) {
                case 0: bytes.insert(.random(in: 0...255, using: &generator), at: place)
                case 1 where place < bytes.count: bytes.remove(at: place)
                case 2 where place < bytes.count:
                    bytes[place] ^= 1 << UInt8.random(in: 0..<8, using: &generator)
                case 3: bytes.removeSubrange(place...)
                default:
                    bytes.insert(contentsOf: tokens.randomElement(using: &generator)!, at: place)
                }
            }
            do throws(ClientMessageError) {
                let message = try PlayerMessage(json: bytes.span.bytes)
                if let id = message.id, id <= 0 { Issue.record("id \(id)") }
                readable += 1
            } catch { refused += 1 }
        }
        #expect(min(readable, refused) > Rounds.sample(of: 1_000))
    }
}
