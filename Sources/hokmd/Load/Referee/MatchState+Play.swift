internal import JSON

/// Applies the events of play. Each function first checks that the event comes at the right time
/// and follows the rules.
extension MatchState {
    mutating func applyHakem(_ event: JSONValue, _ findings: inout [Finding]) {
        guard let seat = event.seat("seat", rules), let draw = event.placed("draw") else {
            findings.add(.malformed, "no seat or draw in \(event)")
            return
        }
        switch due {
        case .start:
            if chart.seats.contains(nil) {
                findings.add(.seating, "the match starts with an empty seat")
            }
            checkDraw(draw, for: seat, &findings)
        case .hakem:
            let stays = hakem.map { rules.team(of: $0) == lastWinner } ?? false
            let expected = hakem.map { stays ? $0 : rules.seat(after: $0) }
            if let expected, seat != expected {
                findings.add(.hakemRotation, "hakem is \(seat), not \(expected)")
            }
            if !draw.isEmpty {
                findings.add(.hakemDraw, "a draw in a later hand: \(event)")
            }
        default: reportUnexpected(event, &findings)
        }
        hakem = seat
        due = .deal
    }

    private func checkDraw(_ draw: [PlacedCard], for seat: Int, _ findings: inout [Finding]) {
        guard let last = draw.last else {
            findings.add(.hakemDraw, "no card was drawn")
            return
        }
        let isInTurn = zip(draw, draw.dropFirst()).allSatisfy {
            rules.seat(after: $0.seat) == $1.seat
        }
        let endsAtFirstAce = draw.firstIndex { $0.card.isAce } == draw.count - 1
        let isOnePack = Set(draw.map(\.card).filter(rules.isInPack)).count == draw.count
        guard isInTurn, endsAtFirstAce, isOnePack, last.seat == seat else {
            let cards = draw.map { "\($0.seat):\($0.card)" }
            findings.add(.hakemDraw, "\(cards) makes \(seat) hakem")
            return
        }
    }

    mutating func applyDeal(_ event: JSONValue, _ findings: inout [Finding]) {
        if due != .deal { reportUnexpected(event, &findings) }
        guard let number = event.number("hand") else {
            findings.add(.malformed, "no hand in \(event)")
            return
        }
        // The protocol does not say whether hands count from 0 or from 1.
        let isNext = hand.map { number == $0 + 1 } ?? (0...1).contains(number)
        if !isNext {
            findings.add(.handNumber, "\(number) follows \(hand.map(String.init) ?? "nothing")")
        }
        // Repeating the last hand's commitment would not commit to the new deal.
        let sent = event["commitment"]?.string
        if !isSeedOrDigest(sent) || sent == commitment {
            findings.add(.commitment, "\(event)")
        }
        commitment = sent
        hand = number
        opening = HandOpening()
        turn = hakem
        trick = []
        tricks = rules.zeroForEachTeam
        playedCards = []
        voids = [[], [], [], []]
        counts = (0..<rules.players).map { $0 == hakem ? RefereeRules.firstCards : 0 }
        due = .turn(.trump)
    }

    mutating func applyTurn(_ event: JSONValue, _ findings: inout [Finding]) {
        guard let seat = event.seat("seat", rules), let action = TurnAction(in: event) else {
            findings.add(.malformed, "no seat or action in \(event)")
            return
        }
        switch due {
        case .turn(let dueAction):
            let ply = ply(for: dueAction)
            let isRight =
                action == dueAction && seat == turn
                && event.number("hand") == hand
                && (event.number("ply") ?? (action == .trump ? 0 : -1)) == ply
            if !isRight {
                let expected = "\(dueAction) by \(turn ?? -1), hand \(hand ?? -1), ply \(ply)"
                findings.add(.turn, "\(event), expected \(expected)")
            }
        default: reportUnexpected(event, &findings)
        }
        if let left = event["deadline_ms"], !left.isNull,
            !(0...300_000).contains(left.int ?? -1)
        {
            findings.add(.deadline, "\(event)")
        }
        turn = seat
        due = .move(action)
    }

    /// Checks that this kind of move is due, and that the seat on turn made it.
    ///
    /// - Returns: the event's seat; nil if it has none.
    func checkMove(_ event: JSONValue, _ action: TurnAction, _ findings: inout [Finding]) -> Int? {
        if due != .move(action) { reportUnexpected(event, &findings) }
        guard let seat = event.seat("seat", rules) else {
            findings.add(.malformed, "no seat in \(event)")
            return nil
        }
        if action == .trump, seat != hakem {
            findings.add(.trump, "named by \(seat), the hakem is \(hakem ?? -1)")
        } else if action != .trump, seat != turn {
            findings.add(.turn, "\(event), the turn is \(turn ?? -1)")
        }
        return seat
    }

    mutating func applyPlayed(_ event: JSONValue, _ findings: inout [Finding]) {
        guard let seat = checkMove(event, .play, &findings) else { return }
        guard let card = event.card("card") else {
            findings.add(.malformed, "no card in \(event)")
            return
        }
        if !rules.isInPack(card) {
            findings.add(.notInHand, "\(card) is not in the pack")
        }
        if !playedCards.insert(card).inserted {
            findings.add(.cardTwice, "\(card) was played before in this hand")
        }
        if voids[seat].contains(card.suit) {
            findings.add(.followSuit, "\(seat) plays \(card), and did not follow that suit before")
        }
        if let led = trick.first?.card.suit, led != card.suit { voids[seat].insert(led) }
        trick.append(PlacedCard(seat: seat, card: card))
        counts[seat] -= 1
        turn = rules.seat(after: seat)
        due = trick.count >= rules.players ? .trick : .turn(.play)
    }

    mutating func applyTrick(_ event: JSONValue, _ findings: inout [Finding]) {
        if due != .trick { reportUnexpected(event, &findings) }
        guard let winner = event.seat("winner", rules), let sent = event.perTeam("tricks", rules)
        else {
            findings.add(.malformed, "no winner or tricks in \(event)")
            return
        }
        if let expected = trickWinner(trick, trump: opening.trump, call: opening.call),
            winner != expected
        {
            let cards = trick.map { "\($0.seat):\($0.card)" }
            findings.add(.trickWinner, "seat \(winner) won \(cards), expected \(expected)")
        }
        tricks[rules.team(of: winner)] += 1
        if sent != tricks {
            findings.add(.trickCount, "tricks are \(sent), expected \(tricks)")
        }
        tricks = sent
        trick = []
        turn = winner
        due = rules.winner(with: tricks) != nil ? .hand : .turn(.play)
    }

    mutating func applyHand(_ event: JSONValue, _ findings: inout [Finding]) {
        if due != .hand { reportUnexpected(event, &findings) }
        guard let winner = event["winner"]?.int, score.indices.contains(winner),
            let points = event.number("points"), let kot = event["kot"]?.string,
            let sent = event.perTeam("score", rules)
        else {
            findings.add(.malformed, "no winner, points, kot or score in \(event)")
            return
        }
        let isKot = tricks.count { $0 > 0 } == 1
        let hakemLost = hakem.map { rules.team(of: $0) != winner } ?? false
        let expected = isKot ? (hakemLost ? (3, "hakem_kot") : (2, "kot")) : (1, "none")
        var sum = score
        sum[winner] += expected.0
        if rules.winner(with: tricks) != winner || (points, kot) != expected || sent != sum {
            findings.add(
                .handResult, "\(event) after \(tricks) with \(score), hakem \(hakem ?? -1)")
        }
        if !isSeedOrDigest(event["reveal"]?["seed"]?.string) {
            findings.add(.reveal, "no seed in \(event)")
        }
        score = sent
        lastWinner = winner
        due = score.contains { $0 >= target } ? .match : .hakem
    }

    mutating func applyMatch(_ event: JSONValue, _ findings: inout [Finding]) {
        if event["conceded"] == true, case .move = due, let winner = event["winner"]?.int,
            score.indices.contains(winner)
        {
            score[winner] = target
            due = .match
            if !isSeedOrDigest(event["reveal"]?["seed"]?.string) {
                findings.add(.reveal, "no seed in \(event)")
            }
        }
        if due != .match { reportUnexpected(event, &findings) }
        let winner = score.firstIndex { $0 >= target }
        if winner == nil || event["winner"]?.int != winner || event.perTeam("score", rules) != score
        {
            findings.add(.matchResult, "\(event) with \(score) of \(target)")
        }
        due = .over
    }

    func reportUnexpected(_ event: JSONValue, _ findings: inout [Finding]) {
        findings.add(.eventOrder, "expected \(due.name), got \(event)")
    }

    private func isSeedOrDigest(_ text: String?) -> Bool {
        guard let text, text.utf8.count % 2 == 0 else { return false }
        return (16...64).contains(text.utf8.count / 2) && text.allSatisfy(\.isHexDigit)
    }
}
