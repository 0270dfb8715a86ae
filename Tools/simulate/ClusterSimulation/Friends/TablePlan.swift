internal import Core
internal import JSON
internal import Simulation

/// What the friends at one table intend to play.
struct TablePlan {
    /// The number of matches after which the friends go home.
    let matches: Int
    /// Friends who come when the match may have begun.
    let latecomers: Int
    /// Whether a match lasts until the seats of absent players are open.
    let isLong: Bool
    private let isHosted: Bool
    private let hasStandIns: Bool

    init(using generator: inout Randomness) {
        matches = generator.pick(1...6)
        latecomers = generator.pick(0...3)
        isLong = generator.chance(0.2)
        isHosted = generator.chance(0.8)
        hasStandIns = generator.chance(0.8)
    }

    /// Draws the options for `create` or `options`.
    func options(using generator: inout Randomness) -> JSONValue {
        var options: JSONValue = [
            "target": isLong ? 25 : generator.chance(0.8) ? 1 : 2,
            "turn_seconds": .int(Int64(generator.chance(0.2) ? 0 : generator.pick(1...5))),
            "hosted": .bool(isHosted), "stand_in": .bool(hasStandIns),
        ]
        options["players"] = .int(Int64(generator.pick(2...4)))
        options["no_trump"] = .bool(generator.chance(0.5))
        options["redeal"] = .bool(generator.chance(0.7))
        return options
    }
}
