/// Counts the heap allocations that gossip makes in calls that report nothing new.
package struct AllocationMeter {
    /// The calls that are measured.
    package enum Call: Int, CaseIterable {
        case advance, receive, send
    }

    /// Returns how many allocations this thread has made so far. The caller provides the counter.
    private let count: () -> Int
    package private(set) var calls = [Int](repeating: 0, count: Call.allCases.count)
    package private(set) var allocations = [Int](repeating: 0, count: Call.allCases.count)

    package init(count: @escaping () -> Int) {
        self.count = count
    }

    var now: Int { count() }

    mutating func record(_ call: Call, since before: Int) {
        let taken = count() - before
        calls[call.rawValue] += 1
        allocations[call.rawValue] += taken
    }
}
