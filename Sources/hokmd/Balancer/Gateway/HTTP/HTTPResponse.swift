internal import NIOCore

/// A complete HTTP/1.1 response.
struct HTTPResponse: Equatable {
    var status: Status
    var headers: [Header] = []
    var body: ByteBuffer
    /// Whether the connection closes after this response.
    var closes = false
    /// Whether the response announces that the connection stays open. An HTTP/1.0 client does not
    /// assume that (RFC 9112 appendix C.2.2).
    var announcesKeepAlive = false

    struct Header: Equatable {
        var name: String
        var value: String

        init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    enum Status: String {
        case switchingProtocols = "101 Switching Protocols"
        case ok = "200 OK"
        case notModified = "304 Not Modified"
        case temporaryRedirect = "307 Temporary Redirect"
        case permanentRedirect = "308 Permanent Redirect"
        case badRequest = "400 Bad Request"
        case forbidden = "403 Forbidden"
        case notFound = "404 Not Found"
        case methodNotAllowed = "405 Method Not Allowed"
        case requestTimeout = "408 Request Timeout"
        case upgradeRequired = "426 Upgrade Required"
        case headTooLarge = "431 Request Header Fields Too Large"
        case unavailable = "503 Service Unavailable"
    }

    /// Creates a response with a short plain text.
    init(_ status: Status, text: String, headers: [Header] = [], closes: Bool = false) {
        self.status = status
        self.headers = [Header("Content-Type", "text/plain; charset=utf-8")] + headers
        self.body = ByteBuffer(string: text + "\n")
        self.closes = closes
    }

    init(_ status: Status, headers: [Header], body: ByteBuffer = ByteBuffer()) {
        self.status = status
        self.headers = headers
        self.body = body
    }

    /// Writes the response as it is sent.
    ///
    /// - Parameters:
    ///   - withBody: whether to include the body; `false` for the response to a HEAD request.
    ///   - date: the current time, as formatted by `HTTPDate`.
    func write(to buffer: inout ByteBuffer, withBody: Bool, date: String) {
        for text in ["HTTP/1.1 ", status.rawValue, "\r\nDate: ", date, "\r\n"] {
            buffer.writeString(text)
        }
        for header in headers {
            for text in [header.name, ": ", header.value, "\r\n"] { buffer.writeString(text) }
        }
        let options = connectionOptions
        if !options.isEmpty {
            buffer.writeString("Connection: \(options.joined(separator: ", "))\r\n")
        }
        switch status {
        case .switchingProtocols:
            buffer.writeStaticString("\r\n")
            return
        case .notModified:
            break
        default:
            buffer.writeString("Content-Length: \(body.readableBytes)\r\n")
        }
        // Browsers must not guess a content type other than the declared one.
        buffer.writeStaticString("X-Content-Type-Options: nosniff\r\n")
        buffer.writeStaticString("\r\n")
        if withBody, status != .notModified { buffer.writeImmutableBuffer(body) }
    }

    /// The values of the `Connection` header (RFC 9110 section 7.6.1).
    private var connectionOptions: [String] {
        var options: [String] = []
        // A message with an `Upgrade` header must list it here (section 7.8).
        if headers.contains(where: { $0.name == "Upgrade" }) { options.append("Upgrade") }
        if closes {
            options.append("close")
        } else if announcesKeepAlive {
            options.append("keep-alive")
        }
        return options
    }
}
