internal import JSON

/// The message types of the protocol.
enum ClientMessageKind: CaseIterable {
    case create, join, quick, resume, watch, bots, trump, play, say, emote, leave, ping
    case noTrump, redeal, discard, draw
    case sit, arrange, remove, options, start, again, back, replay, report, visit, admit

    var name: StaticString {
        switch self {
        case .create: "create"
        case .join: "join"
        case .quick: "quick"
        case .resume: "resume"
        case .watch: "watch"
        case .bots: "bots"
        case .trump: "trump"
        case .play: "play"
        case .noTrump: "no_trump"
        case .redeal: "redeal"
        case .discard: "discard"
        case .draw: "draw"
        case .say: "say"
        case .emote: "emote"
        case .leave: "leave"
        case .ping: "ping"
        case .sit: "sit"
        case .arrange: "arrange"
        case .remove: "remove"
        case .options: "options"
        case .start: "start"
        case .again: "again"
        case .back: "back"
        case .replay: "replay"
        case .report: "report"
        case .visit: "visit"
        case .admit: "admit"
        }
    }

    var entersRoom: Bool {
        self == .create || self == .join || self == .quick || self == .resume || self == .watch
    }

    /// - Parameter word: the type's name as `JSONScanner.shortASCII` returns it.
    init?(word: UInt64) {
        guard let kind = Self.allCases.first(where: { JSONScanner.word($0.name) == word }) else {
            return nil
        }
        self = kind
    }
}
