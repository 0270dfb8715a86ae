/// What each result of a hand is worth to one team: its chance to win the match afterwards.
///
/// The values are scaled so that a plain win is 1 and the worst plain loss is -1. A kot is thus
/// worth nothing extra to a team that needs one point, and much to a team that needs two.
struct Stakes {
    /// For each winning team, the value of a plain win and then the value of a kot.
    private var values: [Double] = []

    init(for team: Team, hakem: Seat, score: TeamCounts, target: Int, variant: Variant) {
        let chances = MatchChances(target: target)
        let opponents = variant.teams.filter { $0 != team }
        for winner in variant.teams {
            let isHakem = variant.team(of: variant.nextHakem(after: hakem, winner: winner)) == team
            for losersTricks in [1, 0] {
                var score = score
                score[winner] +=
                    variant.outcome(winner: winner, hakem: hakem, losersTricks: losersTricks).points
                // Of three players, one must beat both others. The product estimates that chance.
                values.append(
                    opponents.reduce(1) {
                        $0 * chances.chance(with: score[team], against: score[$1], isHakem: isHakem)
                    })
            }
        }
        let win = values[2 * team.index]
        let loss = opponents.reduce(win) { min($0, values[2 * $1.index]) }
        values = values.map { 2 * ($0 - loss) / max(win - loss, .ulpOfOne) - 1 }
    }

    /// The value of a finished hand.
    func value(winner: Team, tricks: TeamCounts) -> Double {
        values[2 * winner.index + (tricks[winner] == tricks.total ? 1 : 0)]
    }
}

/// The chance to win a match from each score, between two equally good teams.
private struct MatchChances {
    /// How often a hand of four ends in each way for the hakem's team, rounded from self-play.
    private static let shares = (win: 0.55, kot: 0.06, loss: 0.375, hakemKot: 0.015)

    private let target: Int
    /// The chance of the hakem's team, indexed by its points and the other team's points.
    private var ofHakem: [Double]

    init(target: Int) {
        self.target = target
        ofHakem = [Double](repeating: 0, count: target * target)
        // Each score depends only on scores with a higher total.
        for total in (0..<2 * target).reversed() {
            for own in 0..<target where (0..<target).contains(total - own) {
                let other = total - own
                var sum = Self.shares.win * chance(with: own + 1, against: other, isHakem: true)
                sum += Self.shares.kot * chance(with: own + 2, against: other, isHakem: true)
                sum += Self.shares.loss * chance(with: own, against: other + 1, isHakem: false)
                sum += Self.shares.hakemKot * chance(with: own, against: other + 3, isHakem: false)
                ofHakem[own * target + other] = sum
            }
        }
    }

    func chance(with own: Int, against other: Int, isHakem: Bool) -> Double {
        guard own < target, other < target else { return own >= target ? 1 : 0 }
        return isHakem ? ofHakem[own * target + other] : 1 - ofHakem[other * target + own]
    }
}
