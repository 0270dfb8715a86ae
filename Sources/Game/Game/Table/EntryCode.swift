internal import Core

/// Encodes an action of a table's history as one byte.
///
/// The codes for cards and trumps have no seat, since the position tells whose turn it was. An
/// action that does not fit a byte also has an `EntryDetail`.
enum EntryCode {
    private static let trump: UInt8 = 52
    private static let start: UInt8 = 56
    private static let online: UInt8 = 60
    private static let offline: UInt8 = 64
    fileprivate static let sit: UInt8 = 68
    private static let sitBot: UInt8 = 72
    private static let leave: UInt8 = 76
    fileprivate static let say: UInt8 = 80
    fileprivate static let emote: UInt8 = 84
    private static let change: UInt8 = 188
    private static let house: UInt8 = 192

    static func encode(_ action: Action, by seat: Seat) -> UInt8 {
        switch action {
        case .play(let card): card.rawValue
        case .trump(let suit): trump + suit.rawValue
        case .house(let move): house + move.rawValue
        case .change: change + seat.rawValue
        case .start: start
        case .presence(let isOnline): (isOnline ? online : offline) + seat.rawValue
        case .sit: sit + seat.rawValue
        case .sitBot: sitBot + seat.rawValue
        case .leave: leave + seat.rawValue
        case .say: say + seat.rawValue
        case .emote: emote + seat.rawValue
        }
    }

    /// - Parameters:
    ///   - turn: the seat that was on turn when the action was applied.
    ///   - details: those that were not read yet; an action with a detail removes the first.
    /// - Returns: `nil` if the byte encodes no action that is possible at this point.
    static func decode(
        _ code: UInt8, turn: Seat?, details: inout ArraySlice<EntryDetail>
    ) -> (Action, Seat)? {
        let seat = Seat(wrapping: code)
        if hasDetail(code) { return details.popFirst().map { ($0.action, seat) } }
        switch code & ~3 {
        case start where code == start: return (.start, seat)
        case online: return (.presence(online: true), seat)
        case offline: return (.presence(online: false), seat)
        case sitBot: return (.sitBot, seat)
        case leave: return (.leave, seat)
        default: return turn.flatMap { turn in move(code).map { ($0, turn) } }
        }
    }

    /// Decodes an action that answers a turn.
    static func move(_ code: UInt8) -> Action? {
        switch code {
        case 0..<trump: Card(rawValue: code).map { .play($0) }
        case trump..<start: Suit(rawValue: code - trump).map { .trump($0) }
        case house...: HouseMove(rawValue: code - house).map { .house($0) }
        default: nil
        }
    }

    static func hasDetail(_ code: UInt8) -> Bool {
        switch code & ~3 {
        case sit, say, emote, change: true
        default: false
        }
    }
}

/// An action with a name, a chat line, an emote or a `TableChange`, and its field in a snapshot.
///
/// The released formats have only text in that field, and readers refuse invalid UTF-8. So each byte
/// of a change is stored as one Unicode scalar. Only this type depends on that.
struct EntryDetail: Sendable {
    let action: Action
    let text: String

    /// - Returns: `nil` if the action fits its `EntryCode`.
    init?(_ action: Action) {
        switch action {
        case .sit(let text), .say(let text), .emote(let text): self.text = text
        case .change(let change):
            var writer = WireWriter()
            change.encode(into: &writer)
            text = String(String.UnicodeScalarView(writer.bytes.map { Unicode.Scalar($0) }))
        case .play, .trump, .house, .start, .presence, .sitBot, .leave: return nil
        }
        self.action = action
    }

    /// - Parameter code: an entry for which `EntryCode.hasDetail` holds.
    init(_ text: String, of code: UInt8) throws(WireError) {
        self.text = text
        switch code & ~3 {
        case EntryCode.sit: action = .sit(name: text)
        case EntryCode.say: action = .say(text)
        case EntryCode.emote: action = .emote(text)
        default:
            let bytes = text.unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }
            var reader = WireReader(bytes.span.bytes)
            action = .change(try TableChange(from: &reader))
            try reader.finish()
        }
    }
}
