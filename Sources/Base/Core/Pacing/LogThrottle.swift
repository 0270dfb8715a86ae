/// Limits repeated lines of a log: one line of each kind per interval. The others are counted.
public struct LogThrottle<Kind: Hashable & Sendable>: Sendable {
    /// What happens to further kinds while `kindsMax` of them are limited.
    public enum Overflow: Sendable {
        /// They count as one kind, so that no flood of kinds floods the log.
        case shared
        /// They are never suppressed.
        case admitted
    }

    private struct Entry {
        var from: Instant
        var suppressed: Int
    }

    private let interval: Duration
    private let kindsMax: Int
    private let overflow: Overflow
    /// The key nil stands for the further kinds.
    private var entries: [Kind?: Entry] = [:]

    public init(
        interval: Duration = .seconds(10), kindsMax: Int = 128, overflow: Overflow = .shared
    ) {
        self.interval = interval
        self.kindsMax = kindsMax
        self.overflow = overflow
    }

    /// Whether a line of this kind would be suppressed. A caller asks first if the line is expensive.
    public func suppresses(_ kind: Kind, now: Instant) -> Bool {
        entries[kind].map { now < $0.from + interval } ?? false
    }

    /// - Returns: the number of lines of this kind that were suppressed before, or `nil` if this
    ///   one must be suppressed too.
    public mutating func admit(_ kind: Kind, now: Instant) -> Int? {
        var key: Kind? = kind
        if entries[key] == nil, entries.count >= kindsMax {
            entries = entries.filter { now < $0.value.from + interval }
            if entries.count >= kindsMax {
                guard overflow == .shared else { return 0 }
                key = nil
            }
        }
        if let entry = entries[key], now < entry.from + interval {
            entries[key]?.suppressed += 1
            return nil
        }
        return entries.updateValue(Entry(from: now, suppressed: 0), forKey: key)?.suppressed ?? 0
    }
}
