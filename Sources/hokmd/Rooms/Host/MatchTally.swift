/// Counts the starts and ends of one room's matches.
///
/// A start or end counts when it is committed. Otherwise the next owner, which continues from the
/// committed state, would count it again.
struct MatchTally {
    private var uncommitted: [(revision: UInt64, isStart: Bool)] = []

    /// - Parameter revision: the first revision that contains the change.
    mutating func record(isStart: Bool, in revision: UInt64) {
        uncommitted.append((revision, isStart))
    }

    mutating func commit(through revision: UInt64, into counters: inout RoomCounters) {
        while let first = uncommitted.first, first.revision <= revision {
            uncommitted.removeFirst()
            // Frees the buffer, so that later moves do not have to load it.
            if uncommitted.isEmpty { uncommitted = [] }
            if first.isStart {
                counters.matchesStarted += 1
            } else {
                counters.matchesCompleted += 1
            }
        }
    }
}
