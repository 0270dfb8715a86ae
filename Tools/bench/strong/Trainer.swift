internal import Core
internal import Glibc

/// Trains `PlayModel` by self-play, and prints `PlayWeights.swift`. It is compiled as a part of the
/// module `Game`.
///
/// At each turn of a random deal, every rated card is played out. The gradient raises the ratings
/// of the cards that did better than the average (policy gradient with an entropy bonus).
@main
struct Trainer {
    private static let steps = 14_000
    private static let handsPerStep = 100
    /// The integer that stands for a weight of 1. A rating is a product of two weights.
    private static let unit = Float(PlayModel.ratingScale.squareRoot())

    /// A row of weights, with the running averages of the optimiser Adam.
    private struct Parameter {
        var weights = Vector.zero
        var gradient = Vector.zero
        var mean = Vector.zero
        var meanSquare = Vector.zero
    }

    private var generator = SplitMix64(seed: 1)
    private var parameters = [Parameter](repeating: Parameter(), count: PlayFeatures.rowCount)
    private var model = PlayModel(rows: .init(repeating: .zero, count: PlayFeatures.rowCount))
    private var choices: [(card: Card, logit: Float, share: Float, value: Float)] = []
    private let stakes = Variant.standard.teams.map {
        Stakes(for: $0, hakem: Seat.all[0], score: TeamCounts(), target: 7, variant: .standard)
    }

    static func main() {
        var trainer = Trainer()
        trainer.train()
        trainer.printWeights()
    }

    private mutating func train() {
        for row in parameters.indices {
            parameters[row].weights = .random(in: -0.15..<0.15, using: &generator)
        }
        for step in 0..<Self.steps {
            let left = 1 - Float(step) / Float(Self.steps)
            for _ in 0..<Self.handsPerStep {
                var world = deal()
                while !world.isOver {
                    world.play(learn(world, entropy: 0.012 + 0.02 * left * left))
                }
            }
            update(rate: 0.01 * left)
        }
    }

    private mutating func deal() -> Situation {
        var rest = CardSet.full
        let packet = WorldSampler.draw(5, from: &rest, using: &generator)
        var world = Situation(trump: TrumpChoice.suit(from: packet), hakem: Seat.all[0])
        world.held[0] = packet.union(WorldSampler.draw(8, from: &rest, using: &generator))
        for seat in 1..<4 {
            world.held[seat] = WorldSampler.draw(13, from: &rest, using: &generator)
        }
        return world
    }

    /// Adds the gradient of one turn, and returns a card that is drawn by the ratings.
    private mutating func learn(_ world: Situation, entropy: Float) -> Card {
        choices.removeAll(keepingCapacity: true)
        model.rate(world) { choices.append(($0, Float($1) / Float(PlayModel.ratingScale), 0, 0)) }
        let total = choices.reduce(0) { $0 + expf($1.logit) }
        for index in choices.indices { choices[index].share = expf(choices[index].logit) / total }
        // The gradient of a rare card is too small to pay for a playout.
        choices.removeAll { $0.share < 0.002 }
        guard choices.count > 1 else { return choices[0].card }
        let team = world.turn.team
        for index in choices.indices {
            let end = model.playout(of: choices[index].card, in: world)
            let result = Float(stakes[team.index].value(winner: end.winner, tricks: end.tricks))
            // The lead in tricks is less noisy than the result, and also teaches in decided hands.
            let lead = Float(end.tricks[team] - end.tricks[team.other])
            choices[index].value = 0.6 * result + 0.1 * lead - entropy * choices[index].logit
        }
        addGradient(PlayFeatures(world))
        var rest = Float.random(in: 0..<1, using: &generator)
        for choice in choices {
            rest -= choice.share
            if rest < 0 { return choice.card }
        }
        return choices[0].card
    }

    private mutating func addGradient(_ features: PlayFeatures) {
        let shares = choices.reduce(0) { $0 + $1.share }
        let average = choices.reduce(0) { $0 + $1.share * $1.value } / shares
        var hand = Vector.zero
        var handSlope = Vector.zero
        features.forEachHandRow { hand += parameters[$0].weights }
        features.forEachSuit { options in
            var hidden = hand
            var slope = Vector.zero
            features.forEachRow(of: options) { hidden += parameters[$0].weights }
            let isOff = hidden .< Vector.zero
            hidden.replace(with: Vector.zero, where: isOff)
            features.forEachCard(of: options) { card, row in
                guard let choice = choices.first(where: { $0.card == card }) else { return }
                // The second term keeps ratings near 0, so that they fit into 16 bits.
                let gain = choice.share * (choice.value - average - 0.0002 * choice.logit)
                parameters[row].gradient += gain * hidden
                slope += gain * parameters[row].weights
            }
            slope.replace(with: Vector.zero, where: isOff)
            features.forEachRow(of: options) { parameters[$0].gradient += slope }
            handSlope += slope
        }
        features.forEachHandRow { parameters[$0].gradient += handSlope }
    }

    private mutating func update(rate: Float) {
        let limit = 127 / Self.unit
        for index in parameters.indices {
            var row = parameters[index]
            for lane in row.weights.indices {
                let weight = row.weights[lane]
                let gradient = row.gradient[lane]
                row.mean[lane] += 0.1 * (gradient - row.mean[lane])
                row.meanSquare[lane] += 0.01 * (gradient * gradient - row.meanSquare[lane])
                let step = row.mean[lane] / (row.meanSquare[lane].squareRoot() + 0.01)
                row.weights[lane] = min(max(weight + rate * (step - 0.03 * weight), -limit), limit)
                model.rows[index][lane] = Int16((row.weights[lane] * Self.unit).rounded())
            }
            row.gradient = .zero
            parameters[index] = row
        }
    }

    private func printWeights() {
        let bytes = model.rows.flatMap { row in
            row.indices.map { String(row[$0] + 128 + 256, radix: 16).dropFirst() }
        }
        print("/// The weights of `PlayModel`. `make train-bots` generates this file.")
        print("enum PlayWeights {")
        print("    /// Row by row, each weight plus 128 in two digits.")
        print("    static let hex = \"\"\"")
        for start in stride(from: 0, to: bytes.count, by: 45) {
            print("        " + bytes[start...].prefix(45).joined())
        }
        print("        \"\"\"\n}")
    }
}

/// A `PlayModel.Row` before rounding.
private typealias Vector = SIMD16<Float>
