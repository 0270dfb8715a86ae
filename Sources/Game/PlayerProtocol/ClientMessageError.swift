internal import JSON

/// The reason why a message is refused. It is sent to the client as an `error`.
public struct ClientMessageError: Error, Equatable, Sendable {
    /// The id of the message, if it could be read.
    public var id: Int64?
    /// The kind of error.
    public var code: ErrorCode
    /// The field that is wrong; set only for ``ErrorCode/badMessage``.
    public var field: WrongField?

    /// Compares what a client acts on. `field` only explains the error to the client's author.
    public static func == (left: Self, right: Self) -> Bool {
        left.id == right.id && left.code == right.code
    }

    /// The `error` message for the client.
    public func json() -> [UInt8] {
        field.map { ServerMessage.badMessage(re: id, $0) } ?? ServerMessage.error(re: id, code)
    }
}

/// The field that makes a message a `bad_message`.
public struct WrongField: Equatable, Sendable {
    /// The field's name, preceded by the names of the objects around it: `options.target`.
    public let path: String
    /// What is wrong, as the end of a sentence about the field: "is missing".
    public let problem: String

    /// Describes the problem of the field at `path`.
    public init(_ path: String, _ problem: String) {
        self.path = path
        self.problem = problem
    }
}

extension ClientMessageError {
    static func wrong(_ path: String, _ problem: String) -> Self {
        Self(code: .badMessage, field: WrongField(path, problem))
    }

    static func missing(_ path: String) -> Self { wrong(path, "is missing") }

    /// The error for a field whose value the scanner could not read.
    static func unreadable(_ path: String, _ error: JSONError) -> Self {
        switch error {
        case .syntax, .tooDeep: Self(code: .badJSON)
        case .mismatch(let expected, let found, _):
            wrong(path, "has the type \(found.rawValue) instead of \(expected.rawValue)")
        case .notAnInteger: wrong(path, "must be a whole number")
        case .outOfRange: wrong(path, "is out of range")
        case .loneSurrogate: wrong(path, "has half a surrogate pair")
        }
    }
}
