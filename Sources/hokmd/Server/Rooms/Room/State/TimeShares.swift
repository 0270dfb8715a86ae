internal import Core
internal import Game

/// How much of a match's time limit each team has used. `TimeLimits` has the rules.
struct TimeShares {
    /// By team; empty before the first move.
    var spent: [Duration] = []
    /// The time of the present turn in which its player could not move. No record has it.
    var excused = Duration.zero

    subscript(team: Team) -> Duration {
        get { spent.indices.contains(team.index) ? spent[team.index] : .zero }
        set {
            spent += repeatElement(.zero, count: max(0, team.index + 1 - spent.count))
            spent[team.index] = newValue
        }
    }
}
