internal import Game

/// What no restore may undo, from one version of a table on.
struct TableState {
    let version: UInt64
    /// Rises when a match begins and when a hand ends.
    let progress: [Int]
    let score: TeamCounts
    let hakem: Seat?
    let hand: Int
    /// The cards of all seats, while the hakem has not chosen the trump.
    let deal: [CardSet]?

    init(_ table: Table) {
        let position = table.position
        version = table.version
        score = position.score
        hakem = position.hakem
        progress = [position.company?.match ?? 1, position.isWaiting ? -1 : score.total]
        hand = position.handNumber
        deal = position.hand.flatMap { hand in
            hand.turnKind == .trump ? [hand.firstPacket] + (0..<4).map { hand.held[$0] } : nil
        }
    }

    func isLike(_ other: TableState) -> Bool {
        progress == other.progress && hand == other.hand && deal == other.deal
            && areOfOneHistory(version, other.version)
    }
}

/// A new deal raises the version by millions, and a simulated room has far fewer moves.
func areOfOneHistory(_ version: UInt64, _ other: UInt64) -> Bool {
    version >> 20 == other >> 20
}
