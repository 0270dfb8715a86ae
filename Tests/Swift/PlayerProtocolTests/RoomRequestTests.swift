import Core
import Game
import PlayerProtocol
import Testing

@Suite struct RoomRequestTests {
    private func decode(_ bytes: [UInt8]) throws -> RoomRequest {
        var reader = WireReader(bytes.span.bytes)
        let request = try RoomRequest(from: &reader)
        try reader.finish()
        return request
    }

    private func encode(_ request: RoomRequest) -> [UInt8] {
        var writer = WireWriter()
        request.encode(into: &writer)
        return writer.bytes
    }

    private static let requests: [(String, RoomRequest, [UInt8])] = [
        (
            #"{"type":"replay","hand":536870912}"#, .replay(hand: 536_870_912),
            [7, 128, 128, 128, 128, 2]
        ),
        (#"{"type":"admit","ticket":5}"#, .admit(ticket: 5), [10, 1, 5]),
        (#"{"type":"concede","agree":false}"#, .concede(false), [11, 1, 0]),
        (#"{"type":"claim"}"#, .claim, [12, 0]),
        (#"{"type":"draw_partners"}"#, .drawPartners, [13, 0]),
        (#"{"type":"strength","bots":"easy"}"#, .strength(.easy), [14, 5, 4, 101, 97, 115, 121]),
        (#"{"type":"report","ticket":5}"#, .reportSpectator(ticket: 5), [15, 1, 5]),
        (#"{"type":"report","person":5}"#, .reportPerson(number: 5), [17, 1, 5]),
    ]

    @Test(arguments: requests)
    func `a request keeps its bytes`(
        text: String, request: RoomRequest, bytes: [UInt8]
    ) throws {
        let json = Array(text.utf8)
        let body = try PlayerMessage(json: json.span.bytes, readsAuth: false).body
        #expect(body == .input(.table(request)) && encode(request) == bytes)
        #expect(try decode(bytes) == request)
    }

    @Test(arguments: [[200, 2, 1, 2], [11, 2, 1, 9], [14, 2, 1, 120]] as [[UInt8]])
    func `a later tag, field or value gives an unknown request`(bytes: [UInt8]) throws {
        let request = try decode(bytes)
        #expect(request == .unknown(tag: bytes[0], fields: Array(bytes[2...])))
        #expect(encode(request) == bytes)
    }
}
