internal import JSON

/// Applies the events between a deal and the first card: the hakem's call, and with two players the
/// discards and draws.
extension MatchState {
    mutating func applyTrump(_ event: JSONValue, _ findings: inout [Finding]) {
        guard checkMove(event, .trump, &findings) != nil else { return }
        opening.trump = event.suit("suit")
        if opening.trump == nil { findings.add(.malformed, "no suit in \(event)") }
        completeDeal()
    }

    mutating func applyNoTrump(_ event: JSONValue, _ findings: inout [Finding]) {
        guard checkMove(event, .trump, &findings) != nil else { return }
        if !rules.allowsNoTrump { findings.add(.houseRule, "not allowed: \(event)") }
        opening.call = event.call("call")
        if opening.call == nil { findings.add(.malformed, "no call in \(event)") }
        opening.ply += 1
        completeDeal()
    }

    private mutating func completeDeal() {
        counts = Array(repeating: rules.cardsAfterCall, count: rules.players)
        opening.stock = rules.stock
        turn = hakem
        due = .turn(rules.stock > 0 ? .discard : .play)
    }

    mutating func applyRedeal(_ event: JSONValue, _ findings: inout [Finding]) {
        guard checkMove(event, .trump, &findings) != nil else { return }
        if opening.isRedealt || !rules.mayRedeal(event.cards("cards") ?? []) {
            findings.add(.houseRule, "no right to a new deal: \(event)")
        }
        opening.isRedealt = true
        opening.ply += 1
        due = .turn(.trump)
    }

    mutating func applyDiscarded(_ event: JSONValue, _ findings: inout [Finding]) {
        guard let seat = checkMove(event, .discard, &findings) else { return }
        counts[seat] -= 1
        opening.ply += 1
        let isLast = counts[seat] <= (seat == hakem ? 2 : 3)
        turn = isLast ? rules.seat(after: seat) : seat
        due = .turn(isLast && seat != hakem ? .draw : .discard)
    }

    mutating func applyDrew(_ event: JSONValue, _ findings: inout [Finding]) {
        guard let seat = checkMove(event, .draw, &findings) else { return }
        if event["kept"]?.bool == nil {
            findings.add(.malformed, "no kept in \(event)")
        }
        counts[seat] += 1
        opening.ply += 1
        opening.stock -= 2
        if event.number("stock") != opening.stock {
            findings.add(.stock, "\(event), expected a stock of \(opening.stock)")
        }
        turn = opening.stock > 0 ? rules.seat(after: seat) : hakem
        due = .turn(opening.stock > 0 ? .draw : .play)
    }
}
