internal import Game
internal import JSON

extension ClientMessage {
    /// Parses one text frame. It allocates only the strings that the message holds.
    public init(json bytes: RawSpan) throws(ClientMessageError) {
        let scanner: JSONScanner
        do throws(JSONError) {
            scanner = try JSONScanner(bytes)
        } catch { throw ClientMessageError(code: .badJSON) }
        var head = MessageHead()
        do throws(ClientMessageError) {
            try head.read(scanner)
            self = try Self.message(head, scanner)
        } catch {
            throw ClientMessageError(id: head.id, code: error.code, field: error.field)
        }
    }

    private static func message(_ head: MessageHead, _ scanner: JSONScanner)
        throws(ClientMessageError) -> Self
    {
        guard let type = head.type, let kind = ClientMessageKind(word: type) else {
            throw ClientMessageError(code: .unknownType)
        }
        var fields = MessageFields()
        let profile = kind.entersRoom ? try ClientProfile(scanner) : ClientProfile()
        fields.level = profile.level
        try fields.read(scanner, for: kind)
        return Self(id: head.id, body: try fields.body(kind), profile: profile)
    }
}

extension JSONScanner {
    /// Enters the object that a message is.
    @_lifetime(self: copy self)
    mutating func enterMessage() throws(ClientMessageError) {
        do throws(JSONError) {
            try enterObject()
        } catch { throw .wrong("type", "is missing: a message must be a JSON object") }
    }
}

/// The fields that every message has. They are read first, since a client may write `type` after
/// the fields whose meaning depends on it.
private struct MessageHead {
    var id: Int64?
    /// The type's name as `JSONScanner.shortASCII` returns it; `nil` if it is longer than any known
    /// type.
    var type: UInt64?

    mutating func read(_ scanner: borrowing JSONScanner) throws(ClientMessageError) {
        var scanner = copy scanner
        var hasType = false
        var firstError: ClientMessageError?
        try scanner.enterMessage()
        while scanner.nextMember() {
            // An error does not end the loop: the id may follow, and the reply to a bad message
            // needs it.
            do throws(JSONError) {
                if scanner.key(is: "type") {
                    hasType = true
                    type = try scanner.shortASCII()
                } else if scanner.key(is: "id"), !scanner.null() {
                    let number = try scanner.int()
                    guard number > 0 else { throw .outOfRange(at: 0) }
                    id = number
                }
            } catch { firstError = firstError ?? .unreadable(scanner.key(), error) }
        }
        if let firstError { throw firstError }
        if !hasType { throw .missing("type") }
    }
}
