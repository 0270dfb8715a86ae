/// Calculates the 99th percentile of the commit times of the last ten seconds, from a histogram
/// that only grows.
package struct LatencyWindow {
    /// In seconds. A value is counted at the first bound that is not below it.
    private let bounds: [Double]
    /// The histogram's counts at the last samples, oldest first.
    private var samples: [[UInt64]] = []

    /// The number of samples, which are a second apart. The window is long enough for a few commits
    /// on a quiet server, and short enough to show changes quickly.
    package static let samplesMax = 10
    private static let share = 0.99

    package init(bounds: [Double]) {
        self.bounds = bounds
    }

    /// Adds a sample and returns the percentile.
    ///
    /// - Parameter counts: the count for each bound, and last the count above all of them.
    /// - Returns: seconds, interpolated within the bucket; 0 if there was no commit.
    package mutating func add(_ counts: [UInt64]) -> Double {
        defer {
            samples.append(counts)
            if samples.count > Self.samplesMax { samples.removeFirst() }
        }
        guard let oldest = samples.first else { return 0 }
        let recent = zip(counts, oldest).map { $0 &- $1 }
        let total = recent.reduce(0, +)
        guard total > 0 else { return 0 }
        let rank = (Double(total) * Self.share).rounded(.up)
        var below = 0.0
        for (slot, count) in recent.enumerated() where count > 0 {
            guard below + Double(count) >= rank else {
                below += Double(count)
                continue
            }
            // The largest bound is the best estimate for values above it.
            guard slot < bounds.count else { break }
            let lower = slot == 0 ? 0 : bounds[slot - 1]
            return lower + (bounds[slot] - lower) * (rank - below) / Double(count)
        }
        return bounds[bounds.count - 1]
    }
}
