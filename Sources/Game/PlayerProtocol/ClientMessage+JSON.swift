internal import Game
internal import JSON

extension ClientMessage {
    /// Parses one text frame. It allocates only the strings that the message holds.
    public init(json bytes: RawSpan) throws(ClientMessageError) {
        var head = MessageHead()
        let scanner: JSONScanner
        do throws(JSONError) {
            scanner = try JSONScanner(bytes)
            guard scanner.kind == .object else { throw JSONError.notAnInteger(at: 0) }
            try head.read(scanner)
        } catch {
            throw ClientMessageError(id: head.id, code: error.isSyntax ? .badJSON : .badMessage)
        }
        do throws(ErrorCode) {
            self = try Self.message(head, bytes, scanner)
        } catch {
            throw ClientMessageError(id: head.id, code: error)
        }
    }

    private static func message(_ head: MessageHead, _ bytes: RawSpan, _ scanner: JSONScanner)
        throws(ErrorCode) -> Self
    {
        guard let type = head.type, let kind = ClientMessageKind(word: type) else {
            throw .unknownType
        }
        var fields = MessageFields()
        var profile = ClientProfile()
        do throws(JSONError) {
            if kind.entersRoom { profile = try ClientProfile(json: bytes) }
            fields.level = profile.level
            try fields.read(scanner, for: kind)
        } catch { throw .badMessage }
        return Self(id: head.id, body: try fields.body(kind), profile: profile)
    }
}

/// The fields that every message has. They are read first, since a client may write `type` after
/// the fields whose meaning depends on it.
private struct MessageHead {
    var id: Int64?
    /// The type's name as `JSONScanner.shortASCII` returns it; `nil` if it is longer than any known
    /// type.
    var type: UInt64?

    mutating func read(_ scanner: borrowing JSONScanner) throws(JSONError) {
        var scanner = copy scanner
        var hasType = false
        var firstError: JSONError?
        try scanner.enterObject()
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
            } catch { firstError = firstError ?? error }
        }
        if let firstError { throw firstError }
        if !hasType { throw .notAnInteger(at: 0) }
    }
}
