/// How long players' connections stayed in their rooms.
public struct StayHistogram: Equatable, Sendable {
    /// The upper bounds of the buckets: from a short look to a whole evening.
    public static let boundsSeconds: [UInt64] = [10, 60, 300, 600, 1_200, 1_800, 3_600, 7_200]

    /// The stays in each bucket, not cumulative. The last bucket has no upper bound.
    public private(set) var counts = [UInt64](repeating: 0, count: boundsSeconds.count + 1)
    public private(set) var sumMilliseconds: UInt64 = 0

    public init() {}

    public var count: UInt64 { counts.reduce(0, +) }

    public mutating func record(_ stay: Duration) {
        let bucket = Self.boundsSeconds.firstIndex { stay <= .seconds($0) }
        counts[bucket ?? Self.boundsSeconds.count] += 1
        sumMilliseconds += UInt64(max(0, stay / .milliseconds(1)))
    }

    public static func + (left: Self, right: Self) -> Self {
        var sum = left
        sum.counts = zip(left.counts, right.counts).map { $0 + $1 }
        sum.sumMilliseconds += right.sumMilliseconds
        return sum
    }
}
