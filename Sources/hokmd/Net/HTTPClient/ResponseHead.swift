/// The status and the header fields of a response, read as tolerantly as RFC 9112 lets a client.
///
/// NIO's parser has the strictness that a server needs, and no option to relax it. It refuses
/// folded fields (section 5.2), lines that end without CR (section 2.2), and a whole response for
/// one malformed field. So it receives only `framing`, and then the body.
package struct ResponseHead: Sendable {
    package let status: Int
    private let isHTTP11: Bool
    /// The names are in lower case.
    private var fields: [(name: String, value: String)] = []

    private static let framingNames = ["connection", "content-length", "transfer-encoding"]

    private init?(statusLine line: [UInt8]) {
        let words = line.split(maxSplits: 2) { $0 <= 0x20 }
        guard words.count >= 2, words[1].count == 3, let status = Int(Self.trimmed(words[1])),
            status >= 100
        else { return nil }
        self.status = status
        isHTTP11 = words[0].elementsEqual("HTTP/1.1".utf8)
    }

    /// The value of the first field with this name.
    subscript(name: String) -> String? {
        let name = name.lowercased()
        return fields.first { $0.name == name }?.value
    }

    /// A head with only the fields that determine where the response and the connection end.
    package var framing: String {
        let lines = fields.filter { Self.framingNames.contains($0.name) }
            .map { "\($0.name): \($0.value)\r\n" }
        return "HTTP/1.\(isHTTP11 ? 1 : 0) \(status) \r\n\(lines.joined())\r\n"
    }

    /// Whether bytes may follow that belong to no response: those of another protocol, or a body
    /// that the status does not allow.
    var spoilsConnection: Bool {
        let hasBody =
            ![nil, "0"].contains(self["Content-Length"]) || self["Transfer-Encoding"] != nil
        return status == 101 || [204, 304].contains(status) && hasBody
    }

    private mutating func add(_ line: [UInt8]) {
        if line[0] > 0x20 {
            let name = line.prefix { $0 != UInt8(ascii: ":") }
            let value = line.dropFirst(name.count + 1)
            fields.append((Self.trimmed(name).lowercased(), Self.trimmed(value)))
        } else if let last = fields.indices.last, line.contains(where: { $0 > 0x20 }) {
            if !fields[last].value.isEmpty { fields[last].value += " " }
            fields[last].value += Self.trimmed(line[...])
        }
    }

    /// Control characters count as spaces (RFC 9110, section 5.5).
    private static func trimmed(_ bytes: ArraySlice<UInt8>) -> String {
        var text = bytes.drop { $0 <= 0x20 }.map { max($0, 0x20) }
        while text.last == 0x20 { text.removeLast() }
        return String(decoding: text, as: UTF8.self)
    }

    /// Finds the head of the final response, after any empty lines and interim responses.
    package struct Reader {
        private var head: ResponseHead?
        private var line: [UInt8] = []
        private var bytesCount = 0

        /// Four times what browsers accept.
        private static let bytesMax = 1 << 20
        private static let start = Array("HTTP/".utf8)

        package init() {}

        /// Returns the head if this byte is its last.
        package mutating func read(_ byte: UInt8) throws(HTTPClient.Fault) -> ResponseHead? {
            bytesCount += 1
            guard bytesCount <= Self.bytesMax else { throw .notHTTP }
            if head == nil, line.count < Self.start.count {
                if line.isEmpty, " \t\r\n".utf8.contains(byte) { return nil }
                // A server of another protocol may never end its line.
                guard byte == Self.start[line.count] else { throw .notHTTP }
            }
            guard byte == UInt8(ascii: "\n") else {
                line.append(byte)
                return nil
            }
            defer { line.removeAll(keepingCapacity: true) }
            if head == nil {
                head = ResponseHead(statusLine: line)
                guard head != nil else { throw .notHTTP }
            } else if line.contains(where: { $0 != UInt8(ascii: "\r") }) {
                head?.add(line)
            } else if let whole = head.take(), whole.status >= 200 || whole.status == 101 {
                return whole
            }
            return nil
        }
    }
}
