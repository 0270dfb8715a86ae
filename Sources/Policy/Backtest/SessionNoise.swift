internal import Core

/// Adds the random arrivals and departures of players to a trace.
///
/// Samples every few minutes do not show them, and straight lines between the samples would favour
/// policies that use trends.
///
/// For n independent players who stay for τ on average (the M/M/∞ queue), the number varies around
/// its mean with a standard deviation of √n, and its correlation decays with e^(−t/τ). An
/// Ornstein–Uhlenbeck process with these parameters models this.
struct SessionNoise {
    /// The average time that a player stays.
    private static let staySeconds = 1800.0

    private let memory: Double
    private let fresh: Double
    private var state: Double
    private var generator: SplitMix64

    init(step: Duration, seed: UInt64) {
        let part = step.inSeconds / Self.staySeconds
        // e^(−part) as a Padé approximation of the third order. It gives identical results on every
        // machine.
        memory = max((1 - part / 2) / (1 + part / 2), 0)
        fresh = (1 - memory * memory).squareRoot()
        generator = SplitMix64(seed: seed)
        state = 0
        state = normal()
    }

    /// Returns the number of players at a time when `mean` are expected.
    mutating func players(mean: Double) -> Double {
        state = memory * state + fresh * normal()
        return max((mean + mean.squareRoot() * state).rounded(), 0)
    }

    /// Returns an approximately normal random number: the sum of twelve uniform ones minus six
    /// (Irwin–Hall).
    private mutating func normal() -> Double {
        var sum = -6.0
        for _ in 0..<3 {
            let bits = generator.next()
            for shift in stride(from: UInt64(0), to: 64, by: 16) {
                sum += Double(bits >> shift & 0xFFFF) / 65_536
            }
        }
        return sum
    }
}
