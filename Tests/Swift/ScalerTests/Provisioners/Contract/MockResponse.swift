import JSON

/// What a `MockServer` sends before it closes the connection.
struct MockResponse: Sendable {
    let bytes: [UInt8]

    /// No response at all.
    static let lost = MockResponse(raw: "")

    init(raw: String) { bytes = Array(raw.utf8) }

    init(_ status: Int, text: String = "", headers: [(String, String)] = []) {
        let lines = (headers + [("Content-Length", "\(text.utf8.count)")]).map {
            "\($0): \($1)\r\n"
        }
        self.init(raw: "HTTP/1.1 \(status) Mock\r\n\(lines.joined())\r\n\(text)")
    }

    init(_ status: Int, json: JSONValue, headers: [(String, String)] = []) {
        self.init(
            status, text: json.description,
            headers: headers + [("Content-Type", "application/json")])
    }
}
