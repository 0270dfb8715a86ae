import JSON
import Text

/// Reads the events or results that a client saved, one at a time, so that the memory does not
/// depend on the shape of the file.
enum SavedEvents {
    struct Fault: Error, Equatable, CustomStringConvertible {
        let description: String
    }

    /// A page of results has the sites' own values at its fifth level.
    private static let depthMax = 32
    /// Files that were joined have a byte-order mark before each part.
    private static let byteOrderMark = Array("\u{FEFF}".utf8)

    /// - Parameters:
    ///   - text: JSON values, one after the other.
    ///   - body: receives the events in order, with the other objects between them.
    static func read(_ text: [UInt8], _ body: (JSONValue) throws -> Void) throws {
        var start = text.firstIndex { $0 > 0x20 } ?? text.count
        while start < text.count {
            if text[start...].starts(with: byteOrderMark) { start += byteOrderMark.count }
            do {
                start += try readFirst(of: text.span.bytes.extracting(start...), body)
            } catch let error as JSONError {
                let fault = error.explained(in: text, from: start)
                // The parser notices a line that was cut off only in the next one.
                let first = TextError(after: text[..<start], reason: "").line
                let note = first == fault.line ? "" : ", in the value that begins in line \(first)"
                throw Fault(
                    description:
                        "line \(fault.line), column \(fault.column): \(fault.reason)\(note)")
            }
        }
    }

    /// Reads the first value, and returns the offset of the second.
    private static func readFirst(of bytes: RawSpan, _ body: (JSONValue) throws -> Void) throws
        -> Int
    {
        var scanner: JSONScanner
        do { scanner = try JSONScanner(bytes, depthMax: depthMax) } catch {
            guard case .syntax(.trailingBytes, let end) = error else { throw error }
            return try readFirst(of: bytes.extracting(..<end), body)
        }
        try walk(&scanner, body)
        return bytes.byteCount
    }

    private static func walk(_ value: inout JSONScanner, _ body: (JSONValue) throws -> Void) throws
    {
        if value.enterIfArray() {
            while value.nextElement() { try walk(&value, body) }
        }
        guard value.kind == .object else { return }
        let type = try value.part("type")?.string
        // A replay comes before its events, since it has the number of their match.
        if type == "replay" { try body(["type": "replay", "match": value.part("match") ?? .null]) }
        var list = value
        let hasList =
            switch type {
            case "events", "replay": list.descend(to: "events")
            case nil: list.descend(to: "matches")
            default: false
            }
        if hasList, list.kind == .array { try walk(&list, body) } else { try body(value.part()) }
    }
}
