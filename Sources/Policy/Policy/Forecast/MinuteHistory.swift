internal import Core

/// The history of one metric over several weeks, with one value per minute, in a ring buffer.
/// Minutes without data are unknown, not zero.
struct MinuteHistory: Equatable, Sendable {
    /// For each minute, the mean of the five minutes that end with it. Seasonal patterns are read
    /// from these values, because the noise of single minutes is not seasonal.
    private var smooth: [Float]
    /// The last recorded minute, counted from 1970.
    private(set) var last: Int64?
    /// The number of minutes since the first recorded one.
    private(set) var span: Int64 = 0
    /// The means of the last minutes, in the order of time.
    private var recent: [Double] = []

    static let smoothMinutes = 5

    init(minutes: Int) {
        smooth = Array(repeating: .nan, count: max(minutes, 60))
    }

    /// Records a minute. Minutes between it and the previous one stay unknown.
    mutating func append(_ mean: Double, minute: Int64) {
        if let last {
            precondition(minute > last, "minutes must be appended in ascending order")
            let skipped = min(minute - last - 1, Int64(smooth.count))
            for offset in 0..<skipped { smooth[slot(minute - 1 - offset)] = .nan }
            if skipped > 0 { recent.removeAll(keepingCapacity: true) }
            span += minute - last
        }
        if recent.count == Self.smoothMinutes { recent.removeFirst() }
        recent.append(mean)
        smooth[slot(minute)] = Float(recent.reduce(0, +) / Double(recent.count))
        last = minute
    }

    /// Returns the smoothed value around a minute, or `nil` if it is unknown.
    func value(around minute: Int64) -> Double? {
        guard let last else { return nil }
        // Each stored mean covers the minutes before it, so the one stored two minutes later is
        // centred on this minute.
        let place = min(minute + Int64(Self.smoothMinutes / 2), last)
        guard place > last - Int64(smooth.count) else { return nil }
        let value = smooth[slot(place)]
        return value.isNaN ? nil : Double(value)
    }

    private func slot(_ minute: Int64) -> Int {
        Int(minute - floorDivide(minute, Int64(smooth.count)) * Int64(smooth.count))
    }
}
