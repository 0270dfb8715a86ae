/// Limits repeated log lines: one line of each kind per interval. The others are counted.
public struct LogThrottle: Sendable {
    private struct Entry {
        var from: Instant
        var suppressed: Int
    }

    private let interval: Duration
    private var entries: [String: Entry] = [:]

    /// The number of kinds that are limited separately. All further kinds share one entry.
    private static let kindsMax = 128
    private static let others = ""

    public init(interval: Duration = .seconds(10)) {
        self.interval = interval
    }

    /// - Returns: the number of lines of this kind that were suppressed before, or `nil` if this
    ///   one must be suppressed too.
    public mutating func admit(_ kind: String, now: Instant) -> Int? {
        var kind = kind
        if entries[kind] == nil, entries.count >= Self.kindsMax {
            entries = entries.filter { now < $0.value.from.advanced(by: interval) }
            if entries.count >= Self.kindsMax { kind = Self.others }
        }
        guard let entry = entries[kind], now < entry.from.advanced(by: interval) else {
            let suppressed = entries[kind]?.suppressed ?? 0
            entries[kind] = Entry(from: now, suppressed: 0)
            return suppressed
        }
        entries[kind]?.suppressed += 1
        return nil
    }
}
