internal import Glibc

/// How often a random test repeats. A debug build is slow, so the default is a tenth of the rounds.
package enum Rounds {
    /// Whether the environment has `ROUNDS=all`, as it does in `make long-tests`.
    package static let areAll = getenv("ROUNDS").map { String(cString: $0) } == "all"

    /// This run's share of a number of rounds, or of a count that grows with the rounds.
    package static func share<Count: BinaryInteger>(of all: Count) -> Count {
        areAll ? all : (all + 9) / 10
    }

    /// This run's share of some cases, of which each takes a search through many seeds.
    package static func share<Case>(of all: [Case]) -> [Case] {
        Array(all.prefix(share(of: all.count)))
    }
}
