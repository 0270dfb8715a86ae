internal import Game
internal import JSON

extension JSONWriter {
    /// The members of `options` for the house rules.
    mutating func members(of rules: HouseRules) {
        key("players")
        int(rules.players)
        key("no_trump")
        bool(rules.allowsNoTrump)
        key("redeal")
        bool(rules.allowsRedeal)
    }

    /// The members that `state` has only at a table with house rules.
    mutating func members(of house: HouseView, turn: Turn?) {
        guard !house.rules.isStandard else { return }
        key("action")
        if let turn { string(turn.kind.rawValue) } else { null() }
        key("no_trump")
        if let call = house.noTrump { string(call.name) } else { null() }
        key("redealt")
        bool(house.wasRedealt)
        key("stock")
        int(house.stock)
        key("offer")
        if let offer = house.offer { card(offer) } else { null() }
    }

    mutating func members(of event: HouseEvent, by actor: Seat) {
        switch event {
        case .noTrump(let call):
            head("no_trump", actor)
            key("call")
            string(call.name)
        case .redeal(let returned):
            head("redeal", actor)
            cards("cards", returned)
        case .discarded: head("discarded", actor)
        case .drew(let kept, let stock):
            head("drew", actor)
            key("kept")
            bool(kept)
            key("stock")
            int(stock)
        case .burned(let burned):
            type("burned")
            key("card")
            card(burned)
        case .offer(let offer):
            type("offer")
            key("card")
            card(offer)
        }
    }
}
