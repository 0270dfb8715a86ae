internal import Game

/// The turn of a bot, from its start until the move is shown.
struct BotTurn {
    enum Move {
        /// The bot is fast enough to choose on the event loop.
        case chosenWhenDue
        /// `BotWorkers` is looking for a strong bot's move.
        case searching
        case found(Action)
    }

    let turn: Turn
    /// When the move is shown. The delay makes a bot look like a player.
    var due: Milliseconds
    var move: Move

    var isSearching: Bool { if case .searching = move { true } else { false } }
    var foundMove: Action? { if case .found(let action) = move { action } else { nil } }

    /// Accepts the result of a search, unless it belongs to an earlier turn.
    mutating func finishSearch(with action: Action, at mark: TurnMark) {
        if isSearching, turn.mark == mark, action.suits(turn.kind) { move = .found(action) }
    }
}

extension Action {
    /// Whether the turn asks for this kind of action. The choice of trump and the first card of a
    /// hand have the same mark, so the mark alone does not identify a late move.
    fileprivate func suits(_ kind: Turn.Kind) -> Bool {
        switch (self, kind) {
        case (.trump, .trump), (.play, .play): true
        case (.house(let move), _): move.turnKind == kind
        default: false
        }
    }
}
