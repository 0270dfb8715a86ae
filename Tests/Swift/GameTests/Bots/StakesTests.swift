import Core
import Testing

@testable import Game

@Suite struct StakesTests {
    /// The value of a kot for the even team, in a match to 7.
    private func kot(by winner: Team, hakem: Int, even: Int = 0, odd: Int = 0) -> Double {
        var tricks = TeamCounts()
        tricks[winner] = 7
        return Stakes(
            for: .even, hakem: Seat.all[hakem], score: TeamCounts(even: even, odd: odd), target: 7,
            variant: .standard
        ).value(winner: winner, tricks: tricks)
    }

    @Test func `a kot is worth nearly two hands, and one against the hakem nearly three`() {
        #expect((1.6...2).contains(kot(by: .even, hakem: 0)))
        #expect((2.3...3).contains(kot(by: .even, hakem: 1)))
        #expect((1.6...2).contains(-kot(by: .odd, hakem: 1)))
        #expect((2.3...3).contains(-kot(by: .odd, hakem: 0)))
    }

    @Test func `points beyond the target are worth nothing`() {
        #expect(kot(by: .even, hakem: 1, even: 6) == 1)
        #expect(kot(by: .odd, hakem: 0, odd: 6) == -1)
        #expect(kot(by: .even, hakem: 0, even: 5) == kot(by: .even, hakem: 1, even: 5))
    }

    @Test(arguments: HouseRules.playersRange, [1, 25])
    func `a win is better than any loss at extreme scores`(players: Int, target: Int) {
        let variant = Variant(HouseRules(players: players))
        let last = target - 1
        for (even, odd) in [(0, 0), (last, 0), (0, last), (last, last)] {
            let score = TeamCounts(even: even, odd: odd, third: players == 3 ? odd : nil)
            for hakem in variant.seats {
                let stakes = Stakes(
                    for: .even, hakem: hakem, score: score, target: target, variant: variant)
                let tricks = TeamCounts(even: 1, odd: 1)
                let values = variant.teams.map { stakes.value(winner: $0, tricks: tricks) }
                #expect(values.dropFirst().allSatisfy { $0.isFinite && $0 < values[0] })
            }
        }
    }

    /// The team has all five tricks. The seven overtrumps and saves the queen, but the last player
    /// may then take the trick.
    @Test(arguments: [(0, 0, "QS"), (5, 6, "QS"), (6, 6, "7S")])
    func `the strong bot plays for a kot unless one point wins the match`(
        own: Int, other: Int, card: String
    ) throws {
        var view = try TableView.after(
            "7H 3H QH AH  AD 2D 3D 4D  AC 2C 5C 3C  KC 4C 7C 8C  QC JC 6D 9C  TC 6S",
            trump: .spades, holding: "4S 5S 7S QS AS 5H 8H JH")
        view.score = TeamCounts(even: other, odd: own)
        #expect(view.strongCard() == Card(card))
    }

    /// The team has all six tricks. The king makes a kot unless the last player has the ace.
    @Test(arguments: [(0, 0, "KS"), (5, 6, "KS"), (6, 6, "8S")])
    func `the strong bot also counts points without a trump`(own: Int, other: Int, card: String)
        throws
    {
        var view = try TableView.after(
            "AD 3D 2D 2H  JC 2C 4C 5C  QC 3C 3S 7C  KC 8C 5S 9C  AC 4H 5H TC  6C 4D 5D 3H  2S 7S",
            trump: nil, holding: "8S TS KS 6H KH AH KD")
        view.score = TeamCounts(even: own, odd: other)
        #expect(view.strongCard() == Card(card))
    }
}
