import Core
import Game
import Testing

@testable import PlayerProtocol

@Suite struct TableRequestTests {
    private func message(_ text: String) throws(ClientMessageError) -> ClientMessage {
        let bytes = Array(text.utf8)
        return try ClientMessage(json: bytes.span.bytes)
    }

    private func decode(_ bytes: [UInt8]) throws -> TableRequest {
        var reader = WireReader(bytes.span.bytes)
        return try TableRequest(from: &reader)
    }

    private func encode(_ request: TableRequest) -> [UInt8] {
        var writer = WireWriter()
        request.encode(into: &writer)
        return writer.bytes
    }

    private static let requests: [(String, TableRequest)] = [
        (
            #"{"type":"sit","seat":2,"name":" Ana","picture":6}"#,
            .sit(Seat(2), name: "Ana", picture: 6)
        ),
        (#"{"type":"sit","seat":null,"name":"Ana"}"#, .sit(nil, name: "Ana", picture: 0)),
        (#"{"type":"sit","seat":1}"#, .sit(Seat(1), name: nil, picture: 0)),
        (#"{"seats":[2,0,1],"type":"arrange"}"#, .arrange(SeatOrder([2, 0, 1])!)),
        (#"{"type":"remove","seat":3}"#, .remove(Seat(3)!)),
        (#"{"type":"options","options":{"hosted":true}}"#, .options(TableOptions())),
        (#"{"type":"start"}"#, .start),
        (#"{"type":"again"}"#, .again(isReady: true)),
        (#"{"type":"again","ready":false}"#, .again(isReady: false)),
        (#"{"type":"back"}"#, .back),
        (#"{"type":"replay","hand":12}"#, .replay(hand: 12)),
        (#"{"type":"replay","hand":2147483647}"#, .replay(hand: (1 << 29) - 1)),
        (#"{"type":"replay","hand":536870912}"#, .replay(hand: (1 << 29) - 1)),
        (#"{"type":"concede"}"#, .replay(hand: 1 << 29)),
        (#"{"type":"concede","agree":false}"#, .replay(hand: 536_870_913)),
        (#"{"type":"claim"}"#, .replay(hand: 536_870_914)),
        (#"{"type":"draw_partners"}"#, .replay(hand: 536_870_915)),
        (#"{"type":"strength","bots":"easy"}"#, .replay(hand: 536_870_916)),
        (#"{"type":"report","seat":0}"#, .report(Seat(0)!)),
        (#"{"type":"admit","ticket":1073741823}"#, .admit(ticket: 1_073_741_823)),
    ]

    @Test func `admit has its released form, and no replay becomes an admit`() throws {
        #expect(encode(.admit(ticket: 5)).first == encode(.replay(hand: 1)).first)
        #expect(try decode(encode(.admit(ticket: 5))).admittedTicket == 5)
    }

    @Test(arguments: requests)
    func `a request is parsed and crosses a link`(text: String, request: TableRequest) throws {
        #expect(try message(text).body == .input(.table(request)))
        let bytes = encode(request)
        #expect(try decode(bytes) == request)
        for index in bytes.indices {
            #expect(throws: WireError.self) { try decode(Array(bytes[..<index])) }
            for value in UInt8.min...UInt8.max {
                var damaged = bytes
                damaged[index] = value
                if let other = try? decode(damaged) { #expect(try decode(encode(other)) == other) }
            }
        }
    }

    @Test(arguments: [
        #"{"type":"sit","name":"a","picture":7}"#, #"{"type":"arrange","seats":[0,0,1,2]}"#,
        #"{"type":"arrange","seats":[0,1,2,3,0]}"#, #"{"type":"arrange"}"#, #"{"type":"remove"}"#,
        #"{"type":"options"}"#, #"{"type":"options","options":{"target":0}}"#,
        #"{"type":"again","ready":1}"#, #"{"type":"replay","hand":-1}"#,
        #"{"type":"report","seat":4}"#, #"{"type":"concede","agree":0}"#, #"{"type":"strength"}"#,
        #"{"type":"strength","bots":"best"}"#,
        #"{"type":"quick","name":"a","level":2,"key":0}"#, #"{"type":"visit","visitor":"short"}"#,
        #"{"type":"visit","visitor":"0123456789abcde!"}"#,
    ])
    func `a wrong field is refused`(text: String) {
        #expect(throws: ClientMessageError(id: nil, code: .badMessage)) { try message(text) }
    }

    @Test func `the new fields count only with level 2`() throws {
        let create = #"{"type":"create","name":"a","options":{"hosted":true},"picture":3,"key":9"#
        var options = TableOptions()
        for end in ["}", #","level":"expert","key":[]}"#] {
            #expect(
                try message(create + end)
                    == ClientMessage(id: nil, body: .create(name: "a", options)))
        }
        options.isHosted = true
        let parsed = try message(create + #","level":3}"#)
        #expect(parsed.body == .create(name: "a", options))
        #expect(parsed.profile == ClientProfile(level: 2, picture: 3, key: 9))
    }

    @Test func `a visit has a visitor and the days since the last one`() throws {
        let parsed = try message(#"{"type":"visit","visitor":"0123456789abc_-Z","days":2}"#)
        #expect(parsed.body == .visit(id: "0123456789abc_-Z", daysSinceLast: 2))
    }
}
