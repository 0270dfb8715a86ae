import JSON
import Testing

@testable import EndToEndSupport

/// A connection that sends one message at a time.
private struct Page {
    private let mailbox = Mailbox<ProtocolClient.Arrival>()
    let client: ProtocolClient

    init(_ server: ServerProcess) async throws {
        client = try await ProtocolClient.connect(port: server.port, into: mailbox)
    }

    func next(_ what: String, where isWanted: (JSONValue) -> Bool) async throws -> JSONValue {
        while true {
            guard case .message(let message) = try await mailbox.next(what).incoming else {
                throw ConnectionLost(code: nil)
            }
            if isWanted(message) { return message }
        }
    }

    @discardableResult
    func ask(_ fields: String) async throws -> JSONValue {
        client.send(text: Array(#"{"id":1,\#(fields)}"#.utf8))
        return try await next(fields) { $0["re"] == 1 }
    }
}

extension EndToEnd {
    /// Tests with people who come to a table and go again.
    @Suite struct VisitorTests {
        @Test func `a second connection gets no bot's cards in a quick match`() async throws {
            try await withServer { server in
                let player = try await Page(server)
                player.client.send(["type": "quick", "name": "Ana"])
                let room = try await player.next("a seat") { $0["type"] == "joined" }.text("room")
                try await player.ask(#""type":"bots""#)
                for seat in 1...3 {
                    let visitor = try await Page(server)
                    try await visitor.ask(#""type":"watch","room":"\#(room)""#)
                    let reply = try await visitor.ask(#""type":"sit","name":"V","seat":\#(seat)"#)
                    #expect(reply["type"] == "queued")
                    try await visitor.ask(#""type":"leave""#)
                }
            }
        }

        @Test func `a player who waits gets the place of a closed page`() async throws {
            let flags = ["--capacity", "1", "--time-scale", "0.2"]
            try await withServer(flags, environment: ["HOKMD_TESTING=1"]) { server in
                let gone = try await Page(server)
                let token = try await gone.ask(#""type":"create","name":"Ana""#).text("token")
                try await gone.ask(#""type":"bots""#)
                gone.client.drop()
                let newcomer = try await Page(server)
                newcomer.client.send(["type": "quick", "name": "Bo"])
                _ = try await newcomer.next("a seat") { $0["type"] == "joined" }
                let reply = try await Page(server).ask(
                    #""type":"resume","token":"\#(token)","version":0"#)
                #expect(reply["code"] == "bad_token")
            }
        }

        @Test func `whole numbers may have a point, and an error names its field`() async throws {
            try await withServer { server in
                let page = try await Page(server)
                let create = #""type":"create","name":"Ana","options":{"target":"#
                #expect(try await page.ask(create + "3.5}")["field"] == "options.target")
                page.client.send(text: Array(#"{"id":2.0,\#(create)3.0}}"#.utf8))
                let joined = try await page.next("a reply") { _ in true }
                #expect(joined["re"] == 2 && joined["state"]?["target"] == 3)
            }
        }
    }
}
