/// The inputs of `PlayModel`: counts of what the seat on turn can see. Each value of each count
/// selects one row of weights. After a change here, `make train-bots` must make new weights.
///
/// The cards of one suit are an `Int` with a bit for each rank. A search spends most of its time
/// here, and plain integers are also fast in a debug build.
struct PlayFeatures {
    /// Leading, following suit and not following each have their own rows.
    static let rowCount = 3 * roleRows
    private static let roleRows = handRows + suitRows + outputRows
    private static let handRows = 88
    private static let suitRows = 86
    private static let outputRows = 6

    private let situation: Situation
    private let own: Int
    private let unseen: Int
    private let firstRow: Int
    /// The legal cards, as the bits of a `CardSet`.
    private let legal: Int

    /// The cards of one suit that the model rates. Each is one rank's bit, or 0 if the suit has no
    /// such card or an earlier property has one with the same effect.
    struct Options {
        let suit: Suit
        let lowest: Int
        /// The lowest card that takes the trick so far. For a lead, the second highest card.
        let middle: Int
        /// The highest card, if it takes the trick so far.
        let highest: Int

        func card(_ bit: Int) -> Card { Card(suit, rank: bit.trailingZeroBitCount) }
    }

    @inline(__always)
    init(_ situation: Situation) {
        self.situation = situation
        own = Int(truncatingIfNeeded: situation.own.bits)
        unseen = ~(own | Int(truncatingIfNeeded: situation.playedCards.bits))
        guard let led = situation.led else {
            legal = own
            firstRow = 0
            return
        }
        let following = own & 0x1FFF &<< (Int(led.rawValue) &* 13)
        (legal, firstRow) = following != 0 ? (following, Self.roleRows) : (own, 2 * Self.roleRows)
    }

    /// The lowest card, if the seat must follow suit and has no other option.
    @inline(__always)
    var onlyOption: Card? {
        guard firstRow == Self.roleRows, let led = situation.led else { return nil }
        let options = options(in: led)
        return options.middle | options.highest == 0 ? options.card(options.lowest) : nil
    }

    /// Calls `body` for each suit with a legal card.
    @inline(__always)
    func forEachSuit(_ body: (Options) -> Void) {
        var rest = legal
        while rest != 0 {
            let suit = Card(index: rest.trailingZeroBitCount).suit
            rest &= ~(0x1FFF &<< (Int(suit.rawValue) &* 13))
            body(options(in: suit))
        }
    }

    @inline(__always)
    private func options(in suit: Suit) -> Options {
        let cards = own.ranks(of: suit)
        let others = unseen.ranks(of: suit)
        var winning = cards
        if situation.cardsInTrick > 0 {
            if suit.rawValue == situation.winningCard.suit.rawValue {
                winning = cards.above(1 &<< situation.winningCard.rank)
            } else if suit.rawValue != situation.trump.rawValue {
                winning = 0
            }
        }
        let lowest = cards.lowestBit
        let highest = winning.lowestEqualOfHighest(others)
        let middle =
            situation.cardsInTrick > 0
            ? winning.lowestBit : (cards & (highest &- 1)).lowestEqualOfHighest(others)
        return Options(
            suit: suit, lowest: lowest, middle: middle > lowest ? middle : 0,
            highest: highest > middle && highest > lowest ? highest : 0)
    }

    /// The rows that are the same for all suits.
    @inline(__always)
    func forEachHandRow(_ body: (Int) -> Void) {
        var rows = Rows(next: firstRow)
        let seat = situation.turn
        let trump = situation.trump
        let tricks = situation.tricks
        let trumps = own.ranks(of: trump)
        let others = unseen.ranks(of: trump)
        body(rows.take((seat.index &- situation.hakem.index) & 3, of: 4))
        body(rows.take(tricks[seat.team], of: 7))
        body(rows.take(tricks[seat.next.team], of: 7))
        body(rows.take(trumps.nonzeroBitCount, of: 7))
        body(rows.take(others.nonzeroBitCount, of: 11))
        body(rows.take(trumps.above(others.highestBit).nonzeroBitCount, of: 4))
        body(rows.take(situation.voids.seats(with: trump, after: seat), of: 8))
        let tops = tops(of: .spades) | tops(of: .hearts) | tops(of: .diamonds) | tops(of: .clubs)
        body(rows.take(tops.nonzeroBitCount, of: 7))
        guard let led = situation.led else { return }
        let best = situation.winningCard
        let partnerWins = situation.winningSeat.index == seat.partner.index ? 1 : 0
        let isRuffed = best.suit.rawValue != led.rawValue ? 2 : 0
        body(rows.take((situation.cardsInTrick &- 1) &* 4 &+ isRuffed &+ partnerWins, of: 12))
        body(rows.take(unseen.ranks(of: best.suit).above(1 &<< best.rank).nonzeroBitCount, of: 7))
        body(rows.take(unseen.ranks(of: led).nonzeroBitCount, of: 10))
        body(rows.take(situation.voids.seats(with: led, after: seat) & 3, of: 4))
        assert(rows.next == firstRow + Self.handRows, "handRows is the sum of the sizes")
    }

    /// The rows that describe one suit.
    @inline(__always)
    func forEachRow(of options: Options, _ body: (Int) -> Void) {
        var rows = Rows(next: firstRow &+ Self.handRows)
        let seat = situation.turn
        let suit = options.suit
        let cards = own.ranks(of: suit)
        let others = unseen.ranks(of: suit)
        let first = cards.highestBit
        let second = (cards ^ first).highestBit
        let third = (cards ^ first ^ second).highestBit
        body(rows.take(suit.rawValue == situation.trump.rawValue ? 1 : 0, of: 2))
        body(rows.take(cards.nonzeroBitCount &- 1, of: 7))
        body(rows.take(others.nonzeroBitCount, of: 12))
        body(rows.take(others.place(of: first), of: 8))
        body(rows.take(others.place(of: second), of: 8))
        body(rows.take(others.place(of: third), of: 7))
        body(rows.take(others.place(of: options.middle), of: 8))
        body(rows.take(others.place(of: options.lowest), of: 10))
        body(rows.take(situation.voids.seats(with: suit, after: seat), of: 8))
        body(rows.take(situation.leads.seats(with: suit, after: seat), of: 8))
        body(rows.take(situation.discards.seats(with: suit, after: seat), of: 8))
        assert(rows.next == firstRow + Self.handRows + Self.suitRows, "suitRows is the sum")
    }

    /// Calls `body` with each option's card and the row of its output weights.
    @inline(__always)
    func forEachCard(of options: Options, _ body: (Card, Int) -> Void) {
        let isTrump = options.suit.rawValue == situation.trump.rawValue
        let row = firstRow &+ Self.handRows &+ Self.suitRows &+ (isTrump ? 3 : 0)
        body(options.card(options.lowest), row)
        if options.middle != 0 { body(options.card(options.middle), row &+ 1) }
        if options.highest != 0 { body(options.card(options.highest), row &+ 2) }
    }

    /// The own cards above all unseen ones of the suit, as the bits of a `CardSet`.
    @inline(__always)
    private func tops(of suit: Suit) -> Int {
        own.ranks(of: suit).above(unseen.ranks(of: suit).highestBit) &<< (Int(suit.rawValue) &* 13)
    }
}

/// Gives each count a range of rows.
private struct Rows {
    var next: Int

    /// The row of a value. Larger values share the last of the `size` rows.
    @inline(__always)
    mutating func take(_ value: Int, of size: Int) -> Int {
        defer { next &+= size }
        return next &+ (value < size ? value : size &- 1)
    }
}

extension Int {
    fileprivate func ranks(of suit: Suit) -> Int { self &>> (Int(suit.rawValue) &* 13) & 0x1FFF }
    fileprivate var lowestBit: Int { self & (0 &- self) }
    fileprivate var highestBit: Int { self & 1 &<< (63 &- (self | 1).leadingZeroBitCount) }

    /// The ranks above a card that is not among them; all ranks if `bit` is 0.
    fileprivate func above(_ bit: Int) -> Int { bit == 0 ? self : self & (0 &- bit) }

    /// 1 for a card above all these ranks, 2 if one is higher, and so on; 0 if `bit` is 0.
    fileprivate func place(of bit: Int) -> Int { (self & (0 &- bit) | bit).nonzeroBitCount }

    /// The lowest of these ranks that none of `others` separates from the highest.
    fileprivate func lowestEqualOfHighest(_ others: Int) -> Int {
        above((others & (highestBit &- 1)).highestBit).lowestBit
    }
}
