extension Table {
    /// The first invariant that this table breaks, which only a bug can cause. The preconditions of
    /// the rules and of the bots follow from these.
    package var brokenRule: StaticString? {
        guard !history.isTooLong else { return "the history can be replayed and shortened" }
        switch position.phase {
        case .waiting: return nil
        case .over(let winner):
            return position.score[winner] >= identity.options.target
                ? nil : "a winner has the target"
        case .choosingTrump(let hand), .playing(let hand):
            var dealt: UInt64 = 0
            for index in 0..<position.seatCount {
                guard position.seats[index] != nil else { return "no seat is free in a match" }
                guard dealt & hand.held[index].bits == 0 else { return "a card has one holder" }
                dealt |= hand.held[index].bits
            }
            guard hand.trick.count == hand.ply % position.seatCount else {
                return "each seat plays one card in a trick"
            }
            let canMove = hand.turnKind != .play || !hand.held[hand.turn.index].isEmpty
            return canMove ? nil : "the seat on turn has a card"
        }
    }
}
