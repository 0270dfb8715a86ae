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

    /// A page or a frame has three members, and a program that saves it may add some.
    private static let membersMax = 32

    /// - Parameters:
    ///   - text: JSON values, one after the other.
    ///   - endOfList: called after the last element of each list.
    ///   - body: receives the values and the elements of lists, in order. A page or an `events` frame
    ///     follows its elements, and lacks them.
    static func read(
        _ text: [UInt8], endOfList: () throws -> Void = {}, _ body: (JSONValue) throws -> Void
    ) throws {
        var start = text.firstIndex { $0 > 0x20 } ?? text.count
        while start < text.count {
            if text[start...].starts(with: byteOrderMark) { start += byteOrderMark.count }
            do {
                start += try readFirst(of: text.span.bytes.extracting(start...), endOfList, body)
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
    private static func readFirst(
        of bytes: RawSpan, _ endOfList: () throws -> Void, _ body: (JSONValue) throws -> Void
    ) throws
        -> Int
    {
        var scanner: JSONScanner
        do { scanner = try JSONScanner(bytes, depthMax: depthMax) } catch {
            guard case .syntax(.trailingBytes, let end) = error else { throw error }
            return try readFirst(of: bytes.extracting(..<end), endOfList, body)
        }
        try walk(&scanner, endOfList, body)
        return bytes.byteCount
    }

    private static func walk(
        _ value: inout JSONScanner, _ endOfList: () throws -> Void,
        _ body: (JSONValue) throws -> Void
    ) throws {
        if value.enterIfArray() {
            while value.nextElement() { try walk(&value, endOfList, body) }
            return try endOfList()
        }
        let type = try value.part("type")
        let name: StaticString = type == "events" ? "events" : "matches"
        var list = value
        guard type?.string == nil || type == "events", list.descend(to: name), list.kind == .array
        else { return try body(value.part()) }
        var members: [JSONValue.Member] = []
        try value.enterObject()
        while value.nextMember() {
            guard members.count < membersMax else {
                throw Fault(description: "a list has too many members beside it")
            }
            let key = value.key()
            let isList = value.key(is: name) && value.kind == .array
            members.append(.init(key, isList ? [] : try value.part()))
            if isList { try walk(&value, endOfList, body) }
        }
        try body(.object(members))
    }
}
