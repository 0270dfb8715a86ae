/// The reason why a text is not valid JSON, or why one of its values does not have the requested
/// type.
///
/// `at` is the offset in bytes from the start of the text.
public enum JSONError: Error, Equatable, Sendable {
    /// The text is not JSON.
    case syntax(Fault, at: Int)
    /// Arrays and objects are nested more deeply than allowed.
    case tooDeep(at: Int)
    /// The value has another type than the caller requested.
    case mismatch(expected: JSONKind, found: JSONKind, at: Int)
    /// The caller requested an integer, but the number is not whole.
    case notAnInteger(at: Int)
    /// The number does not fit the type that the caller requested.
    case outOfRange(at: Int)
    /// The string has an escape for half of a surrogate pair, which encodes no character. RFC 8259
    /// section 8.2 allows it in JSON text.
    case loneSurrogate(at: Int)

    /// The kind of syntax error.
    public enum Fault: String, Sendable, Hashable {
        case endedEarly, unexpectedByte, badLiteral, badNumber, badEscape
        case controlCharacter, badUTF8, trailingBytes
    }
}

extension JSONError: CustomStringConvertible {
    public var description: String {
        switch self {
        case .syntax(let fault, let offset): "not JSON: \(fault.rawValue) at byte \(offset)"
        case .tooDeep(let offset): "nested too deeply at byte \(offset)"
        case .mismatch(let expected, let found, let offset):
            "expected \(expected.rawValue), found \(found.rawValue) at byte \(offset)"
        case .notAnInteger(let offset): "not an integer at byte \(offset)"
        case .outOfRange(let offset): "number out of range at byte \(offset)"
        case .loneSurrogate(let offset): "half a surrogate pair in the string at byte \(offset)"
        }
    }
}
