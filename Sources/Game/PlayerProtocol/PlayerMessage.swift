package import Game
internal import JSON
package import Requests

/// A message from a client, as a gateway handles it. `ClientMessage` is its released form, which
/// describes the fields.
package struct PlayerMessage {
    package enum Body: Equatable, Sendable {
        case create(name: String, TableOptions)
        case join(RoomCode, name: String, Seat?)
        case quick(name: String)
        case resume(token: String, version: UInt64)
        case watch(RoomCode)
        case input(RoomInput)
        case ping
        case visit(id: String, daysSinceLast: Int?)
    }

    package let id: Int64?
    package var body: Body
    package var profile: ClientProfile
    package let auth: String?
}

extension PlayerMessage {
    package init(json bytes: RawSpan, readsAuth: Bool) throws(ClientMessageError) {
        let scanner: JSONScanner
        do throws(JSONError) {
            scanner = try JSONScanner(bytes)
        } catch { throw ClientMessageError(code: .badJSON) }
        var head = MessageHead()
        do throws(ClientMessageError) {
            try head.read(scanner)
            self = try Self.message(head, scanner, readsAuth: readsAuth)
        } catch {
            throw ClientMessageError(id: head.id, code: error.code, field: error.field)
        }
    }

    private static func message(_ head: MessageHead, _ scanner: JSONScanner, readsAuth: Bool)
        throws(ClientMessageError) -> Self
    {
        guard let kind = head.kind else { throw ClientMessageError(code: .unknownType) }
        var profile = kind.entersRoom ? try ClientProfile(scanner, of: kind) : ClientProfile()
        let fields = try MessageFields(
            scanner, of: kind, profile: profile,
            readsAuth: readsAuth && kind.entersRoom && kind != .resume)
        if kind == .join { profile.table?.options = fields.options }
        return Self(id: head.id, body: try fields.body(), profile: profile, auth: fields.auth)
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

    /// Reads the next value, a string, and returns the choice of that name, if there is one. A name
    /// may have any length. Up to 15 bytes need no allocation.
    @_lifetime(self: copy self)
    mutating func choice<Choice: RawRepresentable<String>>(among choices: [Choice])
        throws(JSONError) -> Choice?
    {
        do throws(JSONError) {
            let name = try string()
            return choices.first { $0.rawValue == name }
        } catch {
            guard case .loneSurrogate = error else { throw error }
            return nil
        }
    }
}

/// The fields that every message has. They are read first, since a client may write `type` after
/// the fields whose meaning depends on it.
private struct MessageHead {
    var id: Int64?
    /// `nil` if the type is unknown.
    var kind: ClientMessageKind?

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
                    kind = try scanner.choice(among: ClientMessageKind.allCases)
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
