import Core
import Game
import Glibc

import enum ReleasedGame.ReleasedBot

/// Measures the strong bot on duplicate deals. Each ± is a 95 % confidence interval.
@main
final class Judge {
    private enum Part: String, CaseIterable {
        /// Against the strong bot of 0.2.0.
        case release
        /// Against the normal bot.
        case normal
        /// How often each version loses a hand that is won with open cards.
        case thrown
        /// Each version against sampling with the double-dummy solver.
        case sampling
        /// How often the bot makes each `OddPlay`, in games among itself.
        case odd

        var usualDeals: Int {
            switch self {
            case .release: 2_000
            case .normal: 500
            case .thrown: 300
            case .sampling, .odd: 100
            }
        }
    }

    private enum Player: String {
        case strong, normal, sampling
        case released = "0.2.0"
    }

    private let deals: Int
    private let seed: UInt64
    /// The CPU time of each move in milliseconds.
    private var times: [Player: [Double]] = [:]
    private var slowestRepeated: [Player: Double] = [:]

    private init(deals: Int, seed: UInt64) {
        self.deals = deals
        self.seed = seed
    }

    static func main() {
        DoubleDummy.start()
        let words = Array(CommandLine.arguments.dropFirst())
        if words.isEmpty {
            for part in Part.allCases { Judge(deals: part.usualDeals, seed: 1).run(part) }
        } else if words.count == 3, let part = Part(rawValue: words[0]), let deals = Int(words[1]),
            deals > 1, let seed = UInt64(words[2])
        {
            Judge(deals: deals, seed: seed).run(part)
        } else {
            let parts = Part.allCases.map(\.rawValue).joined(separator: ", ")
            print("expected a part (\(parts)), at least 2 deals and a seed, as in: release 500 7")
            exit(2)
        }
    }

    private func run(_ part: Part) {
        print("\(part): \(deals) duplicate deals, seed \(seed)")
        switch part {
        case .release: play(.strong, .released)
        case .normal: play(.strong, .normal)
        case .thrown: countThrownHands()
        case .sampling: for player in [Player.strong, .released] { play(player, .sampling) }
        case .odd: countOddPlays()
        }
        for (player, all) in times.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
            let sorted = all.sorted()
            print(
                "  ms a move of \(player.rawValue): mean \(short(all.reduce(0, +) / Double(all.count))),",
                "p99.9 \(short(sorted[all.count * 999 / 1000])),",
                "slowest \(short(sorted[all.count - 1])),",
                "slowest when repeated \(short(slowestRepeated[player] ?? 0));",
                "\(all.count { $0 > 10 }) of \(all.count) above 10")
        }
        fflush(nil)
    }

    private func play(
        _ first: Player, _ second: Player,
        observe: @escaping (Table, Action, Bool) -> Void = { _, _, _ in }
    ) {
        let outcome = Duel(
            first: timed(first), second: timed(second), variant: .standard, observe: observe
        ).run(deals: deals, seed: seed)
        print(
            "  \(first.rawValue) against \(second.rawValue):",
            "\(percent(outcome.share, error: outcome.standardError)) of \(outcome.hands) hands,",
            "a lead of \(outcome.points) points")
    }

    /// Both versions play the same deals against each other. This counts the hands that a version's
    /// team can force from the first card: those that it gives away with some card, and those that it
    /// also loses in the end.
    private func countThrownHands() {
        var hands: [(owner: Player, isGivenAway: Bool, isLost: Bool)] = []
        var favourite = Team.even
        play(.strong, .released) { table, action, isFirst in
            guard case .play(let card) = action, var hand = table.position.hand else { return }
            let team = hand.turn.team
            let winning = DoubleDummy.winningCards(table.view(for: .spectator), held: hand.held)
            if hand.ply == 0 {
                favourite = winning.isEmpty ? team.other : team
                hands.append((isFirst == (favourite == team) ? .strong : .released, false, false))
            }
            let last = hands.count - 1
            precondition(
                hands[last].isGivenAway || winning.isEmpty == (team != favourite),
                "the solver's winner changed without a mistake")
            if team == favourite, !winning.contains(card) { hands[last].isGivenAway = true }
            _ = hand.play(card)
            hands[last].isLost = hand.winner == favourite.other
        }
        for player in [Player.strong, .released] {
            let won = hands.filter { $0.owner == player }
            print(
                "  of \(won.count) won hands, \(player.rawValue)",
                "gives away \(percent(won.count(where: \.isGivenAway), of: won.count))",
                "and loses \(percent(won.count(where: \.isLost), of: won.count))")
        }
    }

    /// Plays the standard game, the games of three and two, and hands without a trump.
    private func countOddPlays() {
        for (players, hasTrump) in [(4, true), (3, true), (2, true), (4, false)] {
            let player: Duel.Player = { view, generator in
                guard !hasTrump, view.turn?.kind == .trump else {
                    return Bot(.strong).choose(view, using: &generator)
                }
                return NoTrumpCall.allCases.randomElement(using: &generator).map {
                    .house(.noTrump($0))
                }
            }
            var counts: [OddPlay: Int] = [:]
            let variant = Variant(HouseRules(players: players, allowsNoTrump: !hasTrump))
            // The hands of one deal are equal, so only the moves of one team count in each.
            _ = Duel(first: player, second: player, variant: variant) { table, action, isFirst in
                guard isFirst, case .play(let card) = action, let seat = table.turn?.seat,
                    let odd = OddPlay(card, in: table.view(for: .seat(seat)))
                else { return }
                counts[odd, default: 0] += 1
            }.run(deals: deals, seed: seed)
            print(
                "  \(players) players \(hasTrump ? "with" : "without") a trump, in \(deals) hands:")
            for odd in OddPlay.allCases { print("    \(counts[odd] ?? 0) times \(odd.rawValue)") }
        }
    }

    private func timed(_ player: Player) -> Duel.Player {
        { view, generator in
            let before = generator
            var (move, time) = Self.move(of: player, view, &generator)
            self.times[player, default: []].append(time)
            // Other processes also raise CPU time, so a record counts with the best of three runs.
            let record = self.slowestRepeated[player] ?? 0
            for _ in 0..<2 where time > record {
                var again = before
                time = min(time, Self.move(of: player, view, &again).milliseconds)
            }
            self.slowestRepeated[player] = max(record, time)
            return move
        }
    }

    private static func move(
        of player: Player, _ view: TableView, _ generator: inout SplitMix64
    ) -> (Action?, milliseconds: Double) {
        let start = clock()
        let move =
            switch player {
            case .strong: Bot(.strong).choose(view, using: &generator)
            case .normal: Bot(.normal).choose(view, using: &generator)
            case .sampling: DoubleDummy.choose(view, &generator)
            case .released: releasedMove(view, seed: generator.next())
            }
        return (move, Double(clock() - start) / 1000)
    }

    private static func releasedMove(_ view: TableView, seed: UInt64) -> Action? {
        guard let seat = view.turn?.seat, let hakem = view.hakem else { return nil }
        let plays = (0..<view.plays.count).map { view.plays[$0] }
        let move = ReleasedBot.move(
            seat: seat.rawValue, hakem: hakem.rawValue, trump: view.trump?.rawValue,
            cards: view.cards.bits, plays: plays.map { ($0.seat.rawValue, $0.card.rawValue) },
            seed: seed)
        if view.trump == nil { return move.flatMap(Suit.init(rawValue:)).map(Action.trump) }
        return move.flatMap(Card.init(rawValue:)).map(Action.play)
    }

    private func percent(_ count: Int, of total: Int) -> String {
        let share = Double(count) / Double(total)
        return percent(share, error: (share * (1 - share) / Double(total)).squareRoot())
    }

    private func percent(_ share: Double, error: Double) -> String {
        "\(short(100 * share)) ± \(short(196 * error)) %"
    }

    private func short(_ number: Double) -> Double { (number * 100).rounded() / 100 }
}
