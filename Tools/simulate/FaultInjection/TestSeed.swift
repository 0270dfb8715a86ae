internal import Glibc

/// The seed of all random tests. `SEED=n` in the environment replays a run.
package enum TestSeed {
    /// The seed in the environment, if there is one.
    package static let given: UInt64? = getenv("SEED").flatMap { UInt64(String(cString: $0)) }

    /// The given seed, or else a random one. It is printed at its first use.
    package static let value: UInt64 = {
        let seed = given ?? UInt64(UInt32.random(in: 0 ... .max))
        print("SEED=\(seed)")
        return seed
    }()

    /// Seeds for several runs, starting with `value`.
    package static func series(count: Int, step: UInt64 = 1) -> [UInt64] {
        (0..<UInt64(count)).map { value &+ $0 &* step }
    }
}
