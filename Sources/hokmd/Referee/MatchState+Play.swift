import JSON

/// Applies the events of play. Each function first checks that the event comes at the right time
/// and follows the rules.
extension MatchState {
    mutating func applyHakem(_ event: JSONValue, _ findings: inout [Finding]) {
        guard let seat = event.seat("seat"), let draw = event.placed("draw") else {
            findings.append(Finding(.malformed, "no seat or draw in \(event)"))
            return
        }
        switch due {
        case .start:
            if seats.contains(nil) {
                findings.append(Finding(.seating, "the match starts with an empty seat"))
            }
            checkDraw(draw, for: seat, &findings)
        case .hakem:
            let stays = hakem.map { $0 % 2 == lastWinner } ?? false
            let expected = hakem.map { stays ? $0 : ($0 + 1) % 4 }
            if let expected, seat != expected {
                findings.append(Finding(.hakemRotation, "hakem is \(seat), not \(expected)"))
            }
            if !draw.isEmpty {
                findings.append(Finding(.hakemDraw, "a draw in a later hand: \(event)"))
            }
        default: reportUnexpected(event, &findings)
        }
        hakem = seat
        due = .deal
    }

    private func checkDraw(_ draw: [PlacedCard], for seat: Int, _ findings: inout [Finding]) {
        guard let last = draw.last else {
            findings.append(Finding(.hakemDraw, "no card was drawn"))
            return
        }
        let isInTurn = zip(draw, draw.dropFirst()).allSatisfy { ($0.seat + 1) % 4 == $1.seat }
        let endsAtFirstAce = draw.firstIndex { $0.card.isAce } == draw.count - 1
        let isOnePack = Set(draw.map(\.card)).count == draw.count
        guard isInTurn, endsAtFirstAce, isOnePack, last.seat == seat else {
            let cards = draw.map { "\($0.seat):\($0.card)" }
            findings.append(Finding(.hakemDraw, "\(cards) makes \(seat) hakem"))
            return
        }
    }

    mutating func applyDeal(_ event: JSONValue, _ findings: inout [Finding]) {
        if due != .deal { reportUnexpected(event, &findings) }
        guard let number = event.number("hand") else {
            findings.append(Finding(.malformed, "no hand in \(event)"))
            return
        }
        // The protocol does not say whether hands count from 0 or from 1.
        let isNext = hand.map { number == $0 + 1 } ?? (0...1).contains(number)
        if !isNext {
            findings.append(
                Finding(.handNumber, "\(number) follows \(hand.map(String.init) ?? "nothing")"))
        }
        // Repeating the last hand's commitment would not commit to the new deal.
        let sent = event["commitment"]?.string
        if !isHex(sent, bytes: 16...64) || sent == commitment {
            findings.append(Finding(.commitment, "\(event)"))
        }
        commitment = sent
        hand = number
        (trump, turn, trick, tricks) = (nil, hakem, [], [0, 0])
        (playedCards, voids) = ([], [[], [], [], []])
        counts = (0..<4).map { $0 == hakem ? 5 : 0 }
        due = .trumpTurn
    }

    mutating func applyTurn(_ event: JSONValue, _ findings: inout [Finding]) {
        guard let seat = event.seat("seat"), let action = event["action"]?.string else {
            findings.append(Finding(.malformed, "no seat or action in \(event)"))
            return
        }
        switch due {
        case .trumpTurn, .playTurn:
            let isTrump = due == .trumpTurn
            let isRight =
                action == (isTrump ? "trump" : "play") && seat == turn
                && event.number("hand") == hand
                && (event.number("ply") ?? (isTrump ? 0 : -1)) == ply
            if !isRight {
                let expected = "seat \(turn ?? -1), hand \(hand ?? -1), ply \(ply)"
                findings.append(Finding(.turn, "\(event), expected \(expected)"))
            }
        default: reportUnexpected(event, &findings)
        }
        if let left = event["deadline_ms"], !left.isNull,
            !(0...300_000).contains(left.int ?? -1)
        {
            findings.append(Finding(.deadline, "\(event)"))
        }
        turn = seat
        due = action == "trump" ? .trump : .play
    }

    mutating func applyTrump(_ event: JSONValue, _ findings: inout [Finding]) {
        if due != .trump { reportUnexpected(event, &findings) }
        guard let seat = event.seat("seat"), let suit = event.suit("suit") else {
            findings.append(Finding(.malformed, "no seat or suit in \(event)"))
            return
        }
        if seat != hakem {
            findings.append(Finding(.trump, "named by \(seat), the hakem is \(hakem ?? -1)"))
        }
        trump = suit
        counts = [13, 13, 13, 13]
        turn = hakem
        due = .playTurn
    }

    mutating func applyPlayed(_ event: JSONValue, _ findings: inout [Finding]) {
        if due != .play { reportUnexpected(event, &findings) }
        guard let seat = event.seat("seat"), let card = event.card("card") else {
            findings.append(Finding(.malformed, "no seat or card in \(event)"))
            return
        }
        if seat != turn {
            findings.append(Finding(.turn, "\(event), the turn is \(turn ?? -1)"))
        }
        if !playedCards.insert(card).inserted {
            findings.append(Finding(.cardTwice, "\(card) was played before in this hand"))
        }
        if voids[seat].contains(card.suit) {
            findings.append(
                Finding(.followSuit, "\(seat) plays \(card), and did not follow that suit before")
            )
        }
        if let led = trick.first?.card.suit, led != card.suit { voids[seat].insert(led) }
        trick.append(PlacedCard(seat: seat, card: card))
        counts[seat] -= 1
        turn = (seat + 1) % 4
        due = trick.count >= 4 ? .trick : .playTurn
    }

    mutating func applyTrick(_ event: JSONValue, _ findings: inout [Finding]) {
        if due != .trick { reportUnexpected(event, &findings) }
        guard let winner = event.seat("winner"), let sent = event.pair("tricks") else {
            findings.append(Finding(.malformed, "no winner or tricks in \(event)"))
            return
        }
        if let expected = trickWinner(trick, trump: trump), winner != expected {
            let cards = trick.map { "\($0.seat):\($0.card)" }
            findings.append(
                Finding(.trickWinner, "seat \(winner) won \(cards), expected \(expected)"))
        }
        tricks[winner % 2] += 1
        if sent != tricks {
            findings.append(Finding(.trickCount, "tricks are \(sent), expected \(tricks)"))
        }
        tricks = sent
        trick = []
        turn = winner
        due = tricks.contains { $0 >= 7 } ? .hand : .playTurn
    }

    mutating func applyHand(_ event: JSONValue, _ findings: inout [Finding]) {
        if due != .hand { reportUnexpected(event, &findings) }
        guard let winner = event["winner"]?.int, (0...1).contains(winner),
            let points = event.number("points"), let kot = event["kot"]?.string,
            let sent = event.pair("score")
        else {
            findings.append(Finding(.malformed, "no winner, points, kot or score in \(event)"))
            return
        }
        let isKot = tricks.contains(0)
        let hakemLost = hakem.map { $0 % 2 != winner } ?? false
        let expected = isKot ? (hakemLost ? (3, "hakem_kot") : (2, "kot")) : (1, "none")
        var sum = score
        sum[winner] += expected.0
        if tricks[winner] != 7 || tricks[1 - winner] > 6 || (points, kot) != expected || sent != sum
        {
            findings.append(
                Finding(
                    .handResult, "\(event) after \(tricks) with \(score), hakem \(hakem ?? -1)"))
        }
        if !isHex(event["reveal"]?["seed"]?.string, bytes: 16...64) {
            findings.append(Finding(.reveal, "no seed in \(event)"))
        }
        score = sent
        lastWinner = winner
        due = score.contains { $0 >= target } ? .match : .hakem
    }

    mutating func applyMatch(_ event: JSONValue, _ findings: inout [Finding]) {
        if due != .match { reportUnexpected(event, &findings) }
        let winner = score.firstIndex { $0 >= target }
        if winner == nil || event["winner"]?.int != winner || event.pair("score") != score {
            findings.append(Finding(.matchResult, "\(event) with \(score) of \(target)"))
        }
        due = .over
    }

    private func reportUnexpected(_ event: JSONValue, _ findings: inout [Finding]) {
        findings.append(Finding(.eventOrder, "expected \(due.rawValue), got \(event)"))
    }

    private func isHex(_ text: String?, bytes: ClosedRange<Int>) -> Bool {
        guard let text, text.utf8.count % 2 == 0, bytes.contains(text.utf8.count / 2) else {
            return false
        }
        return text.allSatisfy(\.isHexDigit)
    }
}
