/// The opening handshake of a WebSocket client, for tests that write raw bytes.
public enum WebSocketUpgrade {
    /// The key of the example in RFC 6455, section 1.3.
    public static let sampleKey = "dGhlIHNhbXBsZSBub25jZQ=="

    public static func headers(key: String = sampleKey) -> [String] {
        [
            "Upgrade: websocket", "Connection: keep-alive, Upgrade", "Sec-WebSocket-Version: 13",
            "Sec-WebSocket-Key: \(key)",
        ]
    }

    /// A whole request, similar to a browser's.
    public static func request(
        _ path: String = "/v1/echo", key: String = sampleKey, headers further: [String] = []
    ) -> String {
        (["GET \(path) HTTP/1.1", "Host: play.example"] + headers(key: key) + further)
            .map { $0 + "\r\n" }.joined() + "\r\n"
    }
}
