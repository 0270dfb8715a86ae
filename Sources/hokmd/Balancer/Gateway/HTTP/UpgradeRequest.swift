internal import COpenSSL
internal import Core
internal import NIOHTTP1

/// The checked opening handshake of a WebSocket client (RFC 6455 section 4.2.1).
struct UpgradeRequest: Equatable {
    /// The value of `Sec-WebSocket-Accept`.
    var accept: String
    /// The subprotocols that the client offers, in its order of preference.
    var subprotocols: [String]

    enum Refusal: Error, Equatable {
        /// The request is not a WebSocket handshake.
        case notWebSocket
        /// The client uses a version other than 13.
        case version
        case malformed(String)
    }

    init(_ head: HTTPRequestHead) throws(Refusal) {
        let headers = head.headers
        guard headers.has(token: "websocket", in: "upgrade") else { throw .notWebSocket }
        guard headers.has(token: "upgrade", in: "connection") else {
            throw .malformed("Connection must have Upgrade")
        }
        // With a tab in this header, NIO's HTTP parser does not detect the upgrade, although its
        // header type does. The parser would continue to expect HTTP.
        guard !headers["connection"].contains(where: { $0.utf8.contains(9) }) else {
            throw .malformed("Connection has a tab")
        }
        guard head.version.minor >= 1 else { throw .malformed("needs HTTP/1.1") }
        let versions = headers["sec-websocket-version"]
        guard versions.count == 1 else { throw .malformed("needs one Sec-WebSocket-Version") }
        guard versions[0] == "13" else { throw .version }
        let keys = headers["sec-websocket-key"]
        guard keys.count == 1, HandshakeKey.isValid(keys[0]) else {
            throw .malformed("needs one Sec-WebSocket-Key of 16 bytes in base64")
        }
        accept = HandshakeKey.accept(keys[0])
        subprotocols = headers[canonicalForm: "sec-websocket-protocol"].map(String.init)
    }
}

extension HTTPHeaders {
    /// - Parameter token: lower-case letters.
    fileprivate func has(token: String, in name: String) -> Bool {
        self[canonicalForm: name].contains { value in
            value.utf8.elementsEqual(token.utf8) { $0 | 0x20 == $1 }
        }
    }
}

/// Checks the `Sec-WebSocket-Key` header and computes the matching `Sec-WebSocket-Accept` (RFC 6455
/// section 4.2.2).
enum HandshakeKey {
    private static let guid = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
    private static let alphabet = Array(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

    /// Whether the key is 16 bytes in base64.
    static func isValid(_ key: some StringProtocol) -> Bool {
        let bytes = Array(key.utf8)
        return bytes.count == 24 && bytes[22...] == [UInt8(ascii: "="), UInt8(ascii: "=")]
            && bytes[..<22].allSatisfy { memchr(alphabet, CInt($0), alphabet.count) != nil }
    }

    static func accept(_ key: some StringProtocol) -> String {
        let input = Array(key.utf8) + guid.utf8
        var digest = [UInt8](repeating: 0, count: Int(SHA_DIGEST_LENGTH))
        SHA1(input, input.count, &digest)
        return Base64.encode(digest)
    }
}
