/// Checks a state that follows events which no viewer got.
///
/// The match may have gone on meanwhile, and a server that restores it from a checkpoint deals the
/// hand anew under a higher number. But the match must never go back.
extension MatchState {
    /// The least number of new deals on the way to a later state of the same match. Each finished
    /// hand gives at least one point, and each new deal raises the number by at most four.
    func newDeals(before later: MatchState) -> Int {
        guard due != .over, let number = later.hand else { return 0 }
        let ended = number - (hand ?? 1) + (later.due == .over ? 1 : 0)
        return (max(0, ended - pointsGained(in: later).reduce(0, +)) + 3) / 4
    }

    /// The reasons why a state of the same match cannot follow this one.
    ///
    /// - Parameter released: the seats that the server may have freed.
    func contradictions(in later: MatchState, released: Set<Int>) -> [Finding] {
        let gains = pointsGained(in: later)
        guard gains.allSatisfy({ $0 >= 0 }) else {
            return [Finding(.stateDiffers, "the score fell from \(score)")]
        }
        guard let hand, let number = later.hand else {
            return due == .start ? [] : [Finding(.stateDiffers, "the match waits for its start")]
        }
        var found: [String] = []
        found.compare("target", later.target, target)
        found.compare("rules", later.rules, rules)
        if due == .over {
            found.compare("phase", later.due, due)
            found.compare("score", later.score, score)
        } else if later.due == .over {
            if later.score.allSatisfy({ $0 < target }) { found.append("the match ended early") }
        } else if number > hand {
            if later.commitment == commitment { found.append("hand \(number) has the old deal") }
            if let expected = hakem(after: gains) { found.compare("hakem", later.hakem, expected) }
        } else {
            found.compare("hand", number, hand)
            found.compare("score", later.score, score)
            found.compare("hakem", later.hakem, hakem)
            found.compare("commitment", later.commitment, commitment)
            if !isContinued(by: later) { found.append("moves of hand \(hand) are undone") }
        }
        if newDeals(before: later) > 0 { found += lostSeats(in: later, released: released) }
        return found.map { Finding(.stateDiffers, $0) }
    }

    private func pointsGained(in later: MatchState) -> [Int] { zip(later.score, score).map(-) }

    /// The hakem after the teams have gained these points; nil if the points do not determine it.
    private func hakem(after gains: [Int]) -> Int? {
        let winners = gains.indices.filter { gains[$0] > 0 }
        guard let hakem, let winner = winners.first else { return hakem }
        // With two teams, further hands of the same winner do not move the hakem.
        guard winners.count == 1, gains.count == 2 || gains[winner] == 1 else { return nil }
        return rules.team(of: hakem) == winner ? hakem : rules.seat(after: hakem)
    }

    /// Whether a later state of the same hand has all moves of this one, as far as it shows them.
    private func isContinued(by later: MatchState) -> Bool {
        guard due != .move(.trump) else { return later.opening.isRedealt || !opening.isRedealt }
        return later.opening.trump == opening.trump && later.opening.call == opening.call
            && later.opening.stock <= opening.stock
            && (due != .move(.discard) || later.due != due || later.opening.ply >= opening.ply)
            && zip(later.tricks, tricks).allSatisfy(>=)
            && (later.tricks != tricks || later.trick.starts(with: trick))
    }

    private func lostSeats(in later: MatchState, released: Set<Int>) -> [String] {
        chart.seats.indices.compactMap { seat in
            guard let old = chart[seat], !old.isBot, !old.hasLeft, !released.contains(seat)
            else { return nil }
            // With stand-ins, a spectator may take the seat of an absent player.
            if let new = later.chart[seat], !new.isBot, new.name == old.name || chart.hasStandIns {
                return nil
            }
            return "\(old.name) lost seat \(seat) in a new deal"
        }
    }
}
