/// What a viewer sees of the house rules in the current hand.
public struct HouseView: Sendable {
    public var rules: HouseRules
    /// The hakem's call, or `nil` if the hakem has made none.
    public var noTrump: NoTrumpCall?
    /// Whether the hakem asked for a new deal in this hand.
    public var wasRedealt = false
    /// Whether the viewer may ask for a new deal now.
    public var mayRedeal = false
    /// The number of cards in the stock.
    public var stock = 0
    /// The top card of the stock, on the viewer's turn to draw.
    public var offer: Card?
    /// The cards that the viewer put out of play.
    public var burned = CardSet()

    init(rules: HouseRules, hand: Hand?, viewer: Viewer) {
        self.rules = rules
        guard let hand else { return }
        noTrump = hand.noTrump
        wasRedealt = hand.wasRedealt
        stock = hand.deal.exchange?.stock.count ?? 0
        guard case .seat(let seat) = viewer, seat.index < rules.players else { return }
        burned = hand.deal.exchange?.burned[seat.index] ?? CardSet()
        guard seat == hand.turn else { return }
        mayRedeal = hand.mayRedeal
        offer = hand.offer
    }
}
