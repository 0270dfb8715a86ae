import Core

@testable import Game

extension TableView {
    /// The view of the seat on turn after these plays. Seat 0 is the hakem; without a trump, the call
    /// is saras.
    static func after(_ plays: String, trump: Suit?, holding cards: String) throws -> TableView {
        var generator = SplitMix64(seed: 1)
        var view = try Table.started(using: &generator).view(for: .spectator)
        var seat = Seat.all[0]
        for name in plays.split(separator: " ") {
            let played = PlayedCard(seat: seat, card: Card(name)!)
            view.plays.append(played)
            view.trick.add(played)
            seat = seat.next
            guard view.trick.count == 4 else { continue }
            seat = view.trick.winner(trump: trump)!.seat
            view.tricks[seat.team] += 1
            view.trick = Trick()
        }
        view.counts = .init(repeating: 13 - view.tricks.total)
        for played in view.trick.played { view.counts[played.seat.index] -= 1 }
        (view.viewer, view.phase, view.hakem, view.trump) = (.seat(seat), .playing, Seat(0), trump)
        view.house.noTrump = trump == nil ? .saras : nil
        view.turn = Turn(seat: seat, kind: .play, mark: TurnMark(hand: 1, ply: view.plays.count))
        view.cards = CardSet(cards.split(separator: " ").map { Card($0)! })
        return view
    }

    func strongCard(seed: UInt64 = 1, isCancelled: () -> Bool = { false }) -> Card? {
        var generator = SplitMix64(seed: seed)
        let move = Bot(.strong).choose(self, using: &generator, isCancelled: isCancelled)
        if case .play(let card) = move { return card }
        return nil
    }
}

extension Table {
    /// A table whose first hand is still open after this many random cards.
    static func playedAtRandom(plies: Int, using generator: inout SplitMix64) throws -> Table {
        while true {
            var table = try Table.started(target: 1, using: &generator)
            while let (action, seat) = table.randomMove(using: &generator) {
                try table.apply(action, by: seat, at: 0)
                if table.position.hand?.ply == plies { return table }
            }
        }
    }

    var viewOnTurn: TableView { view(for: .seat(turn!.seat)) }

    /// The situation with the true cards of all seats.
    var world: Situation {
        var world = Situation(viewOnTurn, of: turn!.seat)!
        world.held = position.hand!.held
        return world
    }
}
