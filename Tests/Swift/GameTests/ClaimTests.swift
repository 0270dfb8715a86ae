import Core
import Testing

@testable import Game

@Suite struct ClaimTests {
    private func hand(_ number: Int, players: Int = 4) -> Hand {
        var rules = HouseRules(players: players)
        rules.allowsNoTrump = true
        return Hand(
            number: 1, hakem: Seat.all[0], seed: Seed(bytes: Array(1...32))!.subkey(number),
            room: RoomCode("ABC234")!, variant: Variant(rules))
    }

    @Test(arguments: [
        ("AS KS QS JS TS 9S 8S 2H", 7), ("AS KS QS JS TS 9S 2S AH QH", 8),
        ("AS KS QS JS TS 9S AH KH", 0), ("AS KS QS JS TS 3S 2S AH KH", 0),
        ("AH KH QH JH TH 9H 8H", 0),
    ])
    func `low cards and other suits count once the trumps are drawn`(cards: String, sure: Int) {
        var hand = hand(0)
        let own = CardSet(cards.split(separator: " ").map { Card(String($0))! })
        hand.deal.held = [own, CardSet.full.subtracting(own), CardSet(), CardSet()]
        hand.name(trump: .spades)
        #expect(hand.claim.count == sure)
    }

    @Test(arguments: [2, 3, 4])
    func `a claim is the same for all hidden cards, and takes every trick`(players: Int) throws {
        var (generator, claims) = (SplitMix64(seed: 1), 0)
        for number in 0..<120 {
            var hand = hand(number, players: players)
            hand.contract =
                number % 6 < 3 ? .noTrump(NoTrumpCall.allCases[number % 6]) : .trump(.hearts)
            while hand.turnKind != .play {
                let discard = HouseMove.discard(hand.held[hand.turn.index].lowest!)
                _ = try hand.apply(
                    hand.turnKind == .draw ? .draw(keep: true) : discard, by: hand.turn)
            }
            while hand.winner == nil {
                if hand.trick.count == 0 {
                    let other = shuffled(hand, &generator)
                    #expect(other.claim == hand.claim)
                    if !hand.claim.isEmpty {
                        claims += 1
                        // Of two players' hidden cards, the shuffle ignores the suits not followed.
                        try playOut(players == 2 ? hand : other, &generator)
                    }
                }
                _ = hand.play(
                    Array(hand.legalPlays(of: hand.turn)).randomElement(using: &generator)!)
            }
        }
        #expect(claims > 10)
    }

    private func shuffled(_ hand: Hand, _ generator: inout SplitMix64) -> Hand {
        let seen = CardSet((0..<hand.ply).map { hand.plays[$0].card }).union(
            hand.held[hand.turn.index])
        var (other, hidden) = (
            hand, hand.variant.pack.subtracting(seen).shuffled(using: &generator)
        )
        for seat in hand.variant.seats where seat != hand.turn {
            other.deal.held[seat.index] = CardSet(
                hand.held[seat.index].map { _ in hidden.removeLast() })
        }
        return other
    }

    private func playOut(_ start: Hand, _ generator: inout SplitMix64) throws {
        var hand = start
        for card in start.claim where hand.winner == nil {
            var winner = hand.play(card)
            while winner == nil {
                winner = hand.play(
                    Array(hand.legalPlays(of: hand.turn)).randomElement(using: &generator)!)
            }
            try #require(winner == start.turn)
        }
        #expect(hand.winner == hand.variant.team(of: start.turn))
    }
}
