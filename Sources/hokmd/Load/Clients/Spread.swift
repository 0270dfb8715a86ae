package import NIOCore

/// The distribution of some times.
package struct Spread: Sendable, CustomStringConvertible {
    package let times: [TimeAmount]

    package init(_ times: [TimeAmount]) {
        self.times = times.sorted()
    }

    /// The time that this share of them, from 0 to 1, does not exceed.
    package func share(_ share: Double) -> TimeAmount {
        guard !times.isEmpty else { return .zero }
        return times[min(times.count - 1, Int(Double(times.count) * share))]
    }

    package var max: TimeAmount { times.last ?? .zero }

    package var description: String {
        func milliseconds(_ time: TimeAmount) -> String { "\(time.nanoseconds / 1_000_000) ms" }
        return "n=\(times.count) p50=\(milliseconds(share(0.5))) p90=\(milliseconds(share(0.9)))"
            + " p99=\(milliseconds(share(0.99))) max=\(milliseconds(max))"
    }
}
