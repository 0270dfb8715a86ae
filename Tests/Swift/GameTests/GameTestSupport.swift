import FaultInjection
import Glibc
import Testing

@testable import Game

/// The seed of the random tests. `SEED=n` in the environment replays a failure.
let testSeed: UInt64 = TestSeed.value

extension Seed {
    static func of(_ generator: inout some RandomNumberGenerator) -> Seed {
        let bytes = (0..<byteCount).map { _ in UInt8.random(in: .min ... .max, using: &generator) }
        return Seed(bytes: bytes)!
    }
}

extension Table {
    /// A table whose match has begun.
    static func started(
        target: Int = 7, rules: HouseRules = HouseRules(),
        using generator: inout some RandomNumberGenerator
    ) throws -> Table {
        var options = TableOptions()
        options.target = target
        options.houseRules = rules
        var table = Table(
            identity: TableIdentity(
                room: .random(using: &generator), options: options, secret: .of(&generator)))
        for seat in options.seats {
            try table.apply(.sit(name: "player \(seat.index)"), by: seat, at: 0)
        }
        try table.apply(.start, by: Seat.all[0], at: 0)
        return table
    }

    private func randomHouseMove(using generator: inout some RandomNumberGenerator) -> HouseMove? {
        guard let hand = position.hand else { return nil }
        return switch hand.turnKind {
        case .trump where hand.mayRedeal: .redeal
        case .trump where hand.variant.rules.allowsNoTrump && .random(using: &generator):
            .noTrump(NoTrumpCall.allCases.randomElement(using: &generator)!)
        case .discard: .discard(hand.held[hand.turn.index].random(using: &generator)!)
        case .draw: .draw(keep: .random(using: &generator))
        case .trump, .play: nil
        }
    }

    /// A random legal action of the seat on turn; `nil` before and after the match.
    func randomMove(using generator: inout some RandomNumberGenerator) -> (Action, Seat)? {
        if let seat = turn?.seat, let move = randomHouseMove(using: &generator) {
            return (.house(move), seat)
        }
        return switch position.phase {
        case .waiting, .over: nil
        case .choosingTrump(let hand):
            (.trump(Suit.allCases.randomElement(using: &generator)!), hand.hakem)
        case .playing(let hand):
            (
                .play(Array(hand.legalPlays(of: hand.turn)).randomElement(using: &generator)!),
                hand.turn
            )
        }
    }
}
