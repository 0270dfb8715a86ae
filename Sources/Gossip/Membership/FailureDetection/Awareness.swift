internal import Core

/// A score of how reliable this node's own observations are: Lifeguard's local health multiplier
/// (Dadgar, Phillips and Currey, 2018, section IV.A). 0 is healthy. A score of n multiplies probe
/// periods and timeouts by n + 1.
public struct Awareness: Sendable, Equatable {
    public static let max = 7

    public private(set) var score = 0

    public mutating func improve() { score = Swift.max(0, score - 1) }

    public mutating func worsen(by steps: Int = 1) {
        score = min(Awareness.max, score + steps)
    }

    public func stretch(_ duration: Duration) -> Duration { duration.times(score + 1) }
}
