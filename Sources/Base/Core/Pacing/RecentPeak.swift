/// Holds the highest of a varying value for a while. After that time, the next value replaces it.
package struct RecentPeak<Value: Comparable & Sendable>: Sendable {
    package private(set) var value: Value
    private let memory: Duration
    private var end = Instant.longAgo

    package init(_ value: Value, memory: Duration) {
        self.value = value
        self.memory = memory
    }

    package mutating func record(_ next: Value, now: Instant) {
        guard next >= value || end <= now else { return }
        value = next
        end = now + memory
    }
}
