package import Text

extension JSONValue {
    /// Parses a small text from a user, in any encoding that `TextDecoder` supports.
    package init(
        written bytes: [UInt8], depthMax: Int = JSONScanner.depthMaxDefault
    ) throws(TextError) {
        let text = try TextDecoder.decode(bytes)
        do { self = try Self.parse(text, depthMax: depthMax) } catch {
            throw error.explained(in: text)
        }
    }
}

extension JSONError {
    /// The error with its line, column and cause. It quotes nothing, since the text may be secret.
    ///
    /// - Parameter start: the index in `text` of the first byte that was parsed.
    package func explained(in text: [UInt8], from start: Int = 0) -> TextError {
        func error(_ offset: Int, _ reason: String) -> TextError {
            TextError(after: text[..<(start + offset)], reason: reason)
        }
        switch self {
        case .syntax(let fault, let offset):
            let before = text[start..<start + offset]
            let rest = text[(start + offset)...]
            let last = before.lastIndex { !$0.isSpace }
            if fault == .unexpectedByte, let last, text[last] == UInt8(ascii: ","),
                rest.first.map("]}".utf8.contains) == true
            {
                return error(last - start, "not JSON: a trailing comma is not allowed")
            }
            // A character has at most four bytes.
            let found = String(decoding: rest.prefix(4), as: UTF8.self).unicodeScalars.first ?? " "
            let cause = fault.cause(at: found, after: last.map { Unicode.Scalar(text[$0]) })
            return error(offset, "not JSON: \(cause)")
        case .tooDeep(let offset): return error(offset, "nested too deeply")
        case .mismatch(let expected, let found, let offset):
            return error(offset, "expected \(expected.rawValue), found \(found.rawValue)")
        case .notAnInteger(let offset): return error(offset, "not an integer")
        case .outOfRange(let offset): return error(offset, "the value is too large")
        case .loneSurrogate(let offset): return error(offset, "half a surrogate pair in a string")
        }
    }
}

extension JSONError.Fault {
    /// - Parameter previous: the last byte before the fault that is not white space.
    fileprivate func cause(at found: Unicode.Scalar, after previous: Unicode.Scalar?) -> String {
        switch self {
        case .endedEarly where previous == nil: "the text is empty"
        case .endedEarly: "the text ends before a closing bracket or quotation mark"
        case .unexpectedByte: Self.foreignSyntax(found) ?? Self.expectation(after: previous)
        case .trailingBytes: Self.foreignSyntax(found) ?? "more text follows the end of the value"
        case .badLiteral: "expected true, false, null, or a string in double quotes"
        case .badNumber: "a number has a leading zero or lacks a digit"
        case .badEscape: #"an escape is invalid; write a backslash as \\"#
        case .controlCharacter where found == "\n": "a string has no closing quote in its line"
        case .controlCharacter: "a string has a tab or another control character without an escape"
        case .badUTF8: "a string is not UTF-8"
        }
    }

    /// Recognises what JavaScript, Python and word processors write.
    private static func foreignSyntax(_ found: Unicode.Scalar) -> String? {
        if found == "/" || found == "#" { return "comments are not allowed" }
        if found != "\"", found.properties.isQuotationMark {
            return "strings need straight double quotes"
        }
        return InvisibleCharacter(found).map { "\($0) is not allowed here" }
    }

    private static func expectation(after previous: Unicode.Scalar?) -> String {
        switch previous {
        case nil, ":", "[": "expected a value, such as a string in double quotes"
        case "{": "expected a key in double quotes"
        case ",": "expected a key in double quotes, or a value in an array"
        case "\"": "expected a comma, the matching bracket, or a colon after a key"
        default: "expected a comma or the matching bracket"
        }
    }
}
