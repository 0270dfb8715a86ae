/// Solves the end of a hand exactly, for four players who see all cards.
///
/// A hand ends at a team's seventh trick, and a kot is impossible once seven tricks are played. So
/// the search needs only the winner, and stops at a seat's first winning card.
struct Endgame {
    /// The number of cards that the search has played.
    private(set) var plays = 0

    /// The team that wins if the seat on turn plays `card` and no seat makes a mistake afterwards.
    mutating func winner(after card: Card, in world: Situation) -> Team {
        var world = world
        world.play(card)
        plays += 1
        if world.isOver { return world.winner }
        let team = world.turn.team
        let usual = RuleOfThumb.card(in: world)
        if winner(after: usual, in: world) == team { return team }
        guard world.legalPlays.count > 1 else { return team.other }
        let candidates = Candidates(world)
        let tried = candidates.index(of: usual)
        for index in 0..<candidates.count where index != tried {
            if winner(after: candidates[index], in: world) == team { return team }
        }
        return team.other
    }
}
