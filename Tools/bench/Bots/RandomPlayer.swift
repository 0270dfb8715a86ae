import Core
import Game

/// The baseline for bots: names any suit as trump, and plays any legal card.
enum RandomPlayer {
    static func choose(_ view: TableView, _ generator: inout SplitMix64) -> Action? {
        switch view.turn?.kind {
        case .trump: Suit.allCases.randomElement(using: &generator).map { .trump($0) }
        case .play: card(view).randomElement(using: &generator).map { .play($0) }
        case .discard:
            Array(view.cards).randomElement(using: &generator).map { .house(.discard($0)) }
        case .draw: .house(.draw(keep: .random(using: &generator)))
        case nil: nil
        }
    }

    private static func card(_ view: TableView) -> [Card] {
        let following = view.trick.led.map { view.cards.of($0) } ?? CardSet()
        return Array(following.isEmpty ? view.cards : following)
    }
}
