/// A card in the strong bot's search, with its results. All cards are played in the same worlds.
struct Contender {
    /// A card that is not natural must be this many standard deviations ahead of the best natural one.
    private static let deviationsMin = 3.0

    let card: Card
    private let isNatural: Bool
    /// The card's head start and the sum of its values.
    private(set) var total: Double
    /// The card's value in each world.
    private(set) var values: [Double] = []

    /// - Parameter trick: `nil` for a lead, where every card is natural.
    init(_ card: Card, in trick: OpenTrick?, headStart: Double) {
        self.card = card
        isNatural = trick?.isNatural(card) ?? true
        total = headStart
    }

    mutating func add(_ value: Double) {
        total += value
        values.append(value)
    }

    /// The variance that the difference of two totals has if the cards are equally good.
    func variance(against other: Contender) -> Double {
        zip(values, other.values).reduce(0) { $0 + ($1.0 - $1.1) * ($1.0 - $1.1) }
    }

    /// The natural card with the best total, unless another has a lead that chance can't explain.
    static func best(of contenders: [Contender]) -> Contender {
        let ranked = contenders.sorted { $0.total > $1.total }
        guard let natural = ranked.first(where: \.isNatural) else { return ranked[0] }
        let proven = ranked.prefix { !$0.isNatural }.first { other in
            let lead = other.values.reduce(0, +) - natural.values.reduce(0, +)
            return lead > deviationsMin * other.variance(against: natural).squareRoot()
        }
        return proven ?? natural
    }
}
