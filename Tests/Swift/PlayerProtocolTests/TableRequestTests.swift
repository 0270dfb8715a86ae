import Core
import Game
import Testing

@testable import PlayerProtocol

@Suite struct TableRequestTests {
    private func message(_ text: String) throws(ClientMessageError) -> PlayerMessage {
        let bytes = Array(text.utf8)
        return try PlayerMessage(json: bytes.span.bytes)
    }

    private func decode(_ bytes: [UInt8]) throws -> RoomRequest {
        var reader = WireReader(bytes.span.bytes)
        return try RoomRequest(from: &reader)
    }

    private func encode(_ request: RoomRequest) -> [UInt8] {
        var writer = WireWriter()
        request.encode(into: &writer)
        return writer.bytes
    }

    private static let requests: [(String, RoomRequest)] = [
        (
            #"{"type":"sit","seat":2,"name":" Ana","picture":6}"#,
            .sit(Seat(2), name: "Ana", picture: 6)
        ),
        (#"{"type":"sit","seat":null,"name":"Ana"}"#, .sit(nil, name: "Ana", picture: 0)),
        (#"{"type":"sit","seat":1}"#, .sit(Seat(1), name: nil, picture: 0)),
        (#"{"seats":[2,0,1],"type":"arrange"}"#, .arrange(SeatOrder([2, 0, 1])!)),
        (#"{"type":"remove","seat":3}"#, .remove(Seat(3)!)),
        (#"{"type":"options","options":{"target":7}}"#, .options(TableOptions())),
        (#"{"type":"start"}"#, .start),
        (#"{"type":"again"}"#, .again(isReady: true)),
        (#"{"type":"again","ready":false}"#, .again(isReady: false)),
        (#"{"type":"back"}"#, .back),
        (#"{"type":"replay","hand":12}"#, .replay(hand: 12)),
        (#"{"type":"replay","hand":2147483647}"#, .replay(hand: 2_147_483_647)),
        (#"{"type":"concede"}"#, .concede(true)),
        (#"{"type":"concede","agree":false}"#, .concede(false)),
        (#"{"type":"claim"}"#, .claim),
        (#"{"type":"draw_partners"}"#, .drawPartners),
        (#"{"type":"strength","bots":"easy"}"#, .strength(.easy)),
        (#"{"type":"report","seat":0}"#, .report(Seat(0)!)),
        (#"{"type":"admit","ticket":1073741823}"#, .admit(ticket: 1_073_741_823)),
    ]

    @Test(arguments: requests)
    func `a request is parsed and crosses a link`(text: String, request: RoomRequest) throws {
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
        #"{"type":"quick","name":"a","key":0}"#, #"{"type":"visit","visitor":"short"}"#,
        #"{"type":"visit","visitor":"0123456789abcde!"}"#,
    ])
    func `a wrong field is refused`(text: String) {
        #expect(throws: ClientMessageError(id: nil, code: .badMessage)) { try message(text) }
    }

    @Test(arguments: [
        "", #","level":1"#, #","level":2,"extras":true"#, #","level":"x","extras":[]"#,
    ])
    func `level and extras are unknown fields`(fields: String) throws {
        let create = #"{"type":"create","name":"a","options":{"hosted":true},"picture":3,"key":9"#
        var options = TableOptions()
        options.isHosted = true
        let parsed = try message(create + fields + "}")
        #expect(parsed.body == .create(name: "a", options))
        #expect(parsed.profile == ClientProfile(picture: 3, key: 9))
    }

    @Test func `a visit has a visitor and the days since the last one`() throws {
        let parsed = try message(#"{"type":"visit","visitor":"0123456789abc_-Z","days":2}"#)
        #expect(parsed.body == .visit(id: "0123456789abc_-Z", daysSinceLast: 2))
    }
}
