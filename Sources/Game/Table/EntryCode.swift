/// Encodes an action of a table's history as one byte.
///
/// The codes for cards and trumps have no seat, since the position tells whose turn it was.
enum EntryCode {
    private static let trump: UInt8 = 52
    private static let start: UInt8 = 56
    private static let online: UInt8 = 60
    private static let offline: UInt8 = 64
    private static let sit: UInt8 = 68
    private static let sitBot: UInt8 = 72
    private static let leave: UInt8 = 76
    private static let say: UInt8 = 80
    private static let emote: UInt8 = 84
    private static let change: UInt8 = 188
    private static let house: UInt8 = 192

    static func encode(_ action: Action, by seat: Seat) -> (UInt8, text: String?) {
        switch action {
        case .play(let card): (card.rawValue, nil)
        case .trump(let suit): (trump + suit.rawValue, nil)
        case .house(let move): (house + move.rawValue, nil)
        case .change(let made): (change + seat.rawValue, made.historyText)
        case .start: (start, nil)
        case .presence(let isOnline): ((isOnline ? online : offline) + seat.rawValue, nil)
        case .sit(let name): (sit + seat.rawValue, name)
        case .sitBot: (sitBot + seat.rawValue, nil)
        case .leave: (leave + seat.rawValue, nil)
        case .say(let text): (say + seat.rawValue, text)
        case .emote(let name): (emote + seat.rawValue, name)
        }
    }

    /// - Parameters:
    ///   - turn: the seat that was on turn when the action was applied.
    ///   - texts: the texts of the history that were not read yet; an action with a text removes
    ///     the first.
    /// - Returns: `nil` if the byte encodes no action that is possible at this point.
    static func decode(
        _ code: UInt8, turn: Seat?, texts: inout ArraySlice<String>
    ) -> (Action, Seat)? {
        switch code {
        case 0..<trump: return Card(rawValue: code).flatMap { play(.play($0), turn) }
        case trump..<start: return Suit(rawValue: code - trump).flatMap { play(.trump($0), turn) }
        case house...: return HouseMove(rawValue: code - house).flatMap { play(.house($0), turn) }
        case change..<change + 4:
            let made = texts.popFirst().flatMap { try? TableChange(historyText: $0) }
            return made.map { (.change($0), Seat(wrapping: code)) }
        case start: return (.start, Seat.all[0])
        case online..<emote + 4:
            let seat = Seat.all[Int(code & 3)]
            switch code & ~3 {
            case online: return (.presence(online: true), seat)
            case offline: return (.presence(online: false), seat)
            case sit: return texts.popFirst().map { (.sit(name: $0), seat) }
            case sitBot: return (.sitBot, seat)
            case leave: return (.leave, seat)
            case say: return texts.popFirst().map { (.say($0), seat) }
            default: return texts.popFirst().map { (.emote($0), seat) }
            }
        default: return nil
        }
    }

    /// Whether the action has a text: a name, a chat line, an emote or a `TableChange`.
    static func hasText(_ code: UInt8) -> Bool {
        (sit..<sit + 4).contains(code) || (say..<emote + 4).contains(code)
            || (change..<change + 4).contains(code)
    }

    private static func play(_ action: Action, _ turn: Seat?) -> (Action, Seat)? {
        turn.map { (action, $0) }
    }
}
