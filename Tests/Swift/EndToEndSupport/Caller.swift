import JSON

/// A connection that sends one message at a time and waits for its reply.
struct Caller {
    private let mailbox = Mailbox<ProtocolClient.Arrival>()
    private let client: ProtocolClient

    /// - Parameter address: the client's address as a proxy would name it.
    init(port: Int, from address: String? = nil) async throws {
        client = try await ProtocolClient.connect(port: port, forwardedFor: address, into: mailbox)
    }

    init(_ node: ClusterNode, from address: String? = nil) async throws {
        try await self.init(port: node.waitForPort("players"), from: address)
    }

    func ask(_ fields: String) async throws -> JSONValue {
        client.send(text: Array(#"{"id":1,\#(fields)}"#.utf8))
        return try await next(fields) { $0["re"] == 1 }
    }

    /// The reply's error code, or its type.
    func outcome(_ fields: String) async throws -> String {
        let reply = try await ask(fields)
        return try reply["code"]?.string ?? reply.text("type")
    }

    /// Skips messages until one matches.
    func next(_ what: String, where matches: (JSONValue) -> Bool) async throws -> JSONValue {
        while true {
            guard case .message(let message) = try await mailbox.next(what).incoming else {
                throw ConnectionLost(code: nil)
            }
            if matches(message) { return message }
        }
    }

    /// Skips messages until the connection ends.
    func closeCode() async throws -> Int? {
        while true {
            if case .closed(let code) = try await mailbox.next("the close").incoming { return code }
        }
    }
}
