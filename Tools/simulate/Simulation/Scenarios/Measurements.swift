/// The durations that several trials of one measurement took.
package struct Measurements: Equatable, Sendable {
    package private(set) var samples: [Duration] = []

    package init() {}

    package mutating func add(_ sample: Duration) { samples.append(sample) }

    package mutating func add(_ other: Measurements) { samples += other.samples }

    /// The smallest sample that is at least as great as this share of all samples; zero if there
    /// are none.
    package func quantile(_ share: Double) -> Duration {
        let sorted = samples.sorted()
        guard !sorted.isEmpty else { return .zero }
        let rank = Int((share * Double(sorted.count)).rounded(.up))
        return sorted[min(max(rank - 1, 0), sorted.count - 1)]
    }

    /// `n=… p50=… p99=… max=…`, in milliseconds.
    package var line: String {
        let parts = [("p50", 0.5), ("p99", 0.99), ("max", 1)].map { name, share in
            "\(name)_ms=\(Int(quantile(share) / .milliseconds(1)))"
        }
        return "n=\(samples.count) " + parts.joined(separator: " ")
    }
}
