public import Core

/// The values of `Counter`s: since a node's start, or within a period.
public struct Counts: Equatable, Sendable {
    /// The upper bounds of the buckets of `stays`, in seconds. They are part of the format.
    public static let stayBounds: [Double] = [10, 60, 300, 600, 1_200, 1_800, 3_600, 7_200]
    /// The largest count. Sums stop here, so that no report can cause an overflow.
    static let countMax = 1 << 53
    /// The length of a list in a message: more than there will be kept counters or buckets.
    private static let listMax = 256

    /// Both lists end at their last count that was ever set, so that a history's steps stay small.
    private var counts: [Int] = []
    private var stayCounts: [Int] = []

    public init(_ counts: [Counter: Int] = [:], stays: [Int] = []) {
        for (counter, count) in counts { self[counter] = count }
        stayCounts = stays.prefix(Self.stayBounds.count + 1).map(Self.limited)
    }

    public subscript(counter: Counter) -> Int {
        get { counter.rawValue < counts.count ? counts[counter.rawValue] : 0 }
        set {
            while counts.count <= counter.rawValue { counts.append(0) }
            counts[counter.rawValue] = Self.limited(newValue)
        }
    }

    /// The number of ended stays in a room for each of `stayBounds`, and last the number of longer ones.
    public var stays: [Int] {
        stayCounts + repeatElement(0, count: Self.stayBounds.count + 1 - stayCounts.count)
    }

    /// Only the counts that histories keep.
    public var kept: Self {
        var result = self
        result.counts = Array(counts.prefix(Counter.kept.count))
        return result
    }

    public var matchesEnded: Int {
        self[.matchesCompleted] + self[.matchesAbandoned] + self[.matchesLost]
    }

    /// Moves and requests for a place.
    public var requests: Int { self[.answeredInTime] + self[.answersMissed] }

    /// The share of `requests` that were served within a second; nil if there was none.
    public var availability: Double? {
        requests > 0 ? Double(self[.answeredInTime]) / Double(requests) : nil
    }

    /// The median length of a stay, interpolated within its bucket; nil if no stay has ended.
    public var medianStaySeconds: Double? {
        var rank = Double(stays.reduce(0, +)) / 2
        guard rank > 0 else { return nil }
        var lower = 0.0
        for (upper, count) in zip(Self.stayBounds, stays.map(Double.init)) {
            if count >= rank { return lower + (upper - lower) * rank / count }
            rank -= count
            lower = upper
        }
        return lower
    }

    public static func + (left: Self, right: Self) -> Self { left.combined(with: right, by: +) }
    public static func += (left: inout Self, right: Self) { left = left + right }
    /// No count of the result is negative.
    public static func - (left: Self, right: Self) -> Self { left.combined(with: right, by: -) }

    public static func == (left: Self, right: Self) -> Bool {
        let difference = left.combined(with: right) { abs($0 - $1) }
        return (difference.counts + difference.stayCounts).allSatisfy { $0 == 0 }
    }

    private func combined(with other: Self, by operation: (Int, Int) -> Int) -> Self {
        func combine(_ left: [Int], _ right: [Int]) -> [Int] {
            (0..<max(left.count, right.count)).map {
                Self.limited(
                    operation($0 < left.count ? left[$0] : 0, $0 < right.count ? right[$0] : 0))
            }
        }
        var result = self
        result.counts = combine(counts, other.counts)
        result.stayCounts = combine(stayCounts, other.stayCounts)
        return result
    }

    private static func limited(_ count: Int) -> Int { min(max(count, 0), countMax) }

    /// Writes the `kept` counts and the stays, each without its trailing zeros.
    public func encode(to writer: inout WireWriter) {
        for list in [kept.counts, stayCounts] {
            let length = list.lastIndex { $0 > 0 }.map { $0 + 1 } ?? 0
            writer.count(length)
            for count in list.prefix(length) { writer.count(count) }
        }
    }

    /// Reads what `encode` wrote. Counts that a newer version added are skipped.
    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        counts = try Self.read(atMost: Counter.kept.count, from: &reader)
        stayCounts = try Self.read(atMost: Self.stayBounds.count + 1, from: &reader)
    }

    @_lifetime(reader: copy reader)
    private static func read(atMost length: Int, from reader: inout WireReader) throws(WireError)
        -> [Int]
    {
        var list: [Int] = []
        for _ in 0..<(try reader.count(max: listMax)) {
            list.append(try reader.count(max: countMax))
        }
        return Array(list.prefix(length))
    }
}
