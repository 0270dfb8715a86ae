import CDDS
import Core
import Game

/// Bridge's double-dummy solver, libdds, which finds the best play with all cards open. Tricks in
/// Hokm follow the same rules, and the library numbers suits and seats in the same order.
enum DoubleDummy {
    /// The number of deals that the sampling player solves for a move.
    static let samples = 20

    /// Limits the library to 200 MB and one thread.
    static func start() { SetResources(200, 1) }

    /// The cards after which the team on turn gets seven tricks against any defence.
    static func winningCards(_ view: TableView, held: InlineArray<4, CardSet>) -> CardSet {
        guard let seat = view.turn?.seat, let trump = view.trump else { return CardSet() }
        var board = deal()
        board.trump = Int32(trump.rawValue)
        board.first = Int32(seat.advanced(by: -view.trick.count).index)
        store(view.trick.played.map { Int32($0.card.suit.rawValue) }, in: &board.currentTrickSuit)
        store(view.trick.played.map { Int32($0.card.rank + 2) }, in: &board.currentTrickRank)
        let holdings = (0..<16).map { Int32(held[$0 / 4].bits >> ($0 % 4 * 13) & 0x1FFF) << 2 }
        store(holdings, in: &board.remainCards)
        let needed = Int32(Variant.standard.tricksToWin - view.tricks[seat.team])
        var found = futureTricks()
        // 2 asks for all cards that reach the target, and 1 for a search also with one legal card.
        let status = SolveBoard(board, needed, 2, 1, &found, 0)
        precondition(status == RETURN_NO_FAULT, "libdds returned the error \(status)")
        let suits = load(found.suit)
        let ranks = load(found.rank)
        let equals = load(found.equals)
        var bits: UInt64 = 0
        for index in 0..<Int(found.cards) where load(found.score)[index] >= needed {
            bits |= (UInt64(1 << ranks[index] | equals[index]) >> 2) << (suits[index] * 13)
        }
        return CardSet(bits: bits)
    }

    /// The sampling player: it plays the card that wins the most random deals. The normal bot names
    /// its trump. A tie goes to that bot's card, and then to the lowest rank.
    static func choose(_ view: TableView, _ generator: inout SplitMix64) -> Action? {
        let usual = Bot(.normal).choose(view, using: &generator)
        guard case .play(var best) = usual, view.legalPlays.count > 1 else { return usual }
        var wins = [Int](repeating: 0, count: 52)
        for held in view.randomDeals(count: samples, using: &generator) {
            for card in winningCards(view, held: held) { wins[card.index] += 1 }
        }
        for card in view.legalPlays.sorted(by: { $0.rank < $1.rank })
        where wins[card.index] > wins[best.index] {
            best = card
        }
        return .play(best)
    }

    /// Swift imports the arrays of C as tuples.
    private static func store(_ values: [Int32], in tuple: inout some BitwiseCopyable) {
        withUnsafeMutableBytes(of: &tuple) { _ = $0.initializeMemory(as: Int32.self, from: values) }
    }

    private static func load(_ tuple: some BitwiseCopyable) -> [Int32] {
        withUnsafeBytes(of: tuple) { Array($0.bindMemory(to: Int32.self)) }
    }
}
