import ArgumentParser
import Game

/// Measures how many hands one kind of bot wins against another, and its slowest move.
struct BotsBenchmark: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bots", abstract: "Lets bots of two strengths play each other.")

    enum Player: String, CaseIterable, ExpressibleByArgument {
        case random, easy, normal, strong
    }

    @Argument(help: "Two players. Without them, three usual pairs play.")
    var players: [Player] = []

    @Option(help: "The number of duplicate deals.", transform: positiveCount)
    var deals: Int = 2_000

    @Option(help: "The seed of the deals.")
    var seed: UInt64 = 1

    @Option(help: "The number of seats: 2, 3 or 4.")
    var seats: Int = 4

    func validate() throws {
        guard HouseRules.playersRange.contains(seats) else {
            throw ValidationError("a table has 2, 3 or 4 seats")
        }
        guard [0, 2].contains(players.count) else { throw ValidationError("name two players") }
    }

    func run() {
        let stopwatch = Stopwatch()
        let usual: [(Player, Player)] = [(.normal, .random), (.normal, .easy), (.strong, .normal)]
        for (first, second) in players.isEmpty ? usual : [(players[0], players[1])] {
            let start = ContinuousClock.now
            let duel = Duel(
                first: moves(of: first, stopwatch), second: moves(of: second, stopwatch),
                variant: Variant(HouseRules(players: seats)))
            let outcome = duel.run(deals: deals, seed: seed)
            printLine(
                "\(first) against \(second): \(twoDecimals(outcome.share * 100)) %",
                "± \(twoDecimals(outcome.standardError * 100)) % of hands,",
                "\(outcome.points) points over \(deals) duplicate deals,",
                "seed \(seed), \(ContinuousClock.now - start)")
        }
        for (strength, time) in stopwatch.slowest {
            printLine("slowest move of \(strength): \(time) of CPU")
        }
    }

    private func moves(of player: Player, _ stopwatch: Stopwatch) -> Duel.Player {
        guard let strength = BotStrength(rawValue: player.rawValue) else {
            return RandomPlayer.choose
        }
        let bot = Bot(strength)
        return { view, generator in
            stopwatch.measure(strength) { bot.choose(view, using: &generator) }
        }
    }
}
