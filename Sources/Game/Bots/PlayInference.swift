/// Estimates from the earlier plays how likely a world is. A world in which the other players
/// played as `RuleOfThumb` would have is more likely than one in which they did not.
struct PlayInference {
    private let plays: Plays
    private let seat: Seat

    /// The likelihood of a card that `RuleOfThumb` would not have played, relative to one that it
    /// would. Above 0, since people do not always play by these rules.
    static let deviationLikelihood = 0.35

    init(_ plays: Plays, seenBy seat: Seat) {
        self.plays = plays
        self.seat = seat
    }

    /// Whether there is any play to learn from.
    var isUseful: Bool { plays.count > 0 }

    /// The likelihood of the earlier plays in this world, up to a constant factor.
    func likelihood(of world: Situation) -> Double {
        var past = Situation(trump: world.trump, hakem: world.hakem)
        past.held = world.held
        for ply in 0..<plays.count {
            let played = plays[ply]
            past.held[played.seat.index].insert(played.card)
        }
        var likelihood = 1.0
        for ply in 0..<plays.count {
            let played = plays[ply]
            if played.seat != seat, RuleOfThumb.card(in: past) != played.card {
                likelihood *= Self.deviationLikelihood
            }
            past.play(played.card)
        }
        return likelihood
    }
}
