/// How often a random test repeats. A debug build is slow, so only the last tier runs all rounds.
package enum Rounds {
    private static var divisor: Int {
        switch Tier.current {
        case .test: 100
        case .check: 10
        case .checkRelease: 1
        }
    }

    /// This run's share of a number of rounds, or of a count that grows with the rounds. It is
    /// rounded up, so each test has at least one round.
    package static func share<Count: BinaryInteger>(of all: Count) -> Count {
        (all + Count(divisor - 1)) / Count(divisor)
    }

    /// Like `share`, but at least a tenth. A test that counts its outcomes needs so many rounds
    /// that no seed misses the expected count by chance.
    package static func sample(of all: Int) -> Int {
        max(share(of: all), (all + 9) / 10)
    }

    /// This run's share of some cases, of which each takes a search through many seeds.
    package static func share<Case>(of all: [Case]) -> [Case] {
        Array(all.prefix(share(of: all.count)))
    }
}
