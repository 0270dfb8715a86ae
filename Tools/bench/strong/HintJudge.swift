import Core
import Game
import Glibc

/// Lets a side that follows the page's hints play duplicate deals against the normal bot.
///
/// `hinted.mjs` starts this program. For each hinted move, it reads what the seat sees from the
/// standard output, and writes the move to the standard input. Each ± is a 95 % confidence interval.
@main
enum HintJudge {
    private static let tables = [
        ("four players", HouseRules()),
        ("four players, no trump allowed", HouseRules(allowsNoTrump: true)),
        ("three players", HouseRules(players: 3)),
        ("three players, no trump allowed", HouseRules(players: 3, allowsNoTrump: true)),
        ("two players", HouseRules(players: 2)),
        ("two players, no trump allowed", HouseRules(players: 2, allowsNoTrump: true)),
    ]

    static func main() {
        let words = CommandLine.arguments
        guard words.count == 3, let deals = Int(words[1]), deals > 1, let seed = UInt64(words[2])
        else {
            print("expected at least 2 deals and a seed, as in: 5000 1")
            exit(2)
        }
        for (name, rules) in tables {
            let duel = Duel(
                first: { view, _ in hintedMove(view) },
                second: { Bot(.normal).choose($0, using: &$1) }, variant: Variant(rules))
            let outcome = duel.run(deals: deals, seed: seed)
            let share = percent(outcome.share)
            let margin = percent(1.96 * outcome.standardError)
            let even = percent(1 / Double(duel.variant.teams.count))
            print("\(name): \(share) ± \(margin) % of \(outcome.hands) hands; \(even) % is even")
        }
    }

    private static func percent(_ share: Double) -> Double { (share * 1000).rounded() / 10 }

    private static func letter(_ suit: Suit) -> String { String(UnicodeScalar(suit.letter)) }

    private static func hintedMove(_ view: TableView) -> Action? {
        guard let turn = view.turn, let hakem = view.hakem else { return nil }
        let trump = view.trump.map(letter) ?? view.house.noTrump?.name ?? ""
        let plays = (0..<view.plays.count).map { "\(view.plays[$0].card)" }
        print(
            """
            {"players": \(view.house.rules.players), "seat": \(turn.seat.index), \
            "options": {"no_trump": \(view.house.rules.allowsNoTrump)}, \
            "hakem": \(hakem.index), "action": "\(turn.kind)", "trump": "\(trump)", \
            "cards": \(view.cards.map(\.description)), "plays": \(plays), \
            "burned": \(view.house.burned.map(\.description)), \
            "offer": "\(view.house.offer?.description ?? "")"}
            """)
        fflush(nil)
        guard let answer = readLine() else { return nil }
        let card = view.cards.first { $0.description == answer }
        switch turn.kind {
        case .trump:
            if let call = NoTrumpCall.allCases.first(where: { $0.name == answer }) {
                return .house(.noTrump(call))
            }
            return Suit.allCases.first { letter($0) == answer }.map { .trump($0) }
        case .discard: return card.map { .house(.discard($0)) }
        case .draw: return .house(.draw(keep: answer == "keep"))
        case .play: return card.map { .play($0) }
        }
    }
}
