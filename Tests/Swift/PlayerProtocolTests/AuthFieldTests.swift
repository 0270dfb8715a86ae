import Core
import Game
import PlayerProtocol
import Testing

@Suite struct AuthFieldTests {
    private func read(_ text: String) throws(ClientMessageError) -> PlayerMessage {
        try PlayerMessage(json: Array(text.utf8).span.bytes, readsAuth: true)
    }

    @Test func `only a message with a token may omit the name`() throws {
        let message = try read(#"{"type":"quick","auth":"a.b.c"}"#)
        #expect(message.auth == "a.b.c" && message.body == .quick(name: ""))
        for text in [
            #"{"type":"quick","auth":null}"#, #"{"type":"quick","name":"Ana","auth":5}"#,
            #"{"type":"sit","name":"","auth":"a.b.c"}"#,
        ] {
            #expect(throws: ClientMessageError.self) { try read(text) }
        }
    }

    @Test(arguments: ["9007199254740992", "9223372036854775809", "-1", "1e19"])
    func `a client cannot send a key from the range of users`(key: String) {
        #expect(throws: ClientMessageError.self) {
            try read(#"{"type":"quick","name":"Ana","key":\#(key)}"#)
        }
    }

    @Test func `joined names an ordered match`() {
        var joined = JoinedMessage(
            re: nil, room: RoomCode("ABC234")!, seat: nil, token: nil, version: 1, state: nil,
            remaining: nil)
        #expect(!text(joined.json()).contains("ordered"))
        joined.ordered = "cup:1"
        #expect(text(joined.json()).contains(#""ordered":"cup:1""#))
    }
}
