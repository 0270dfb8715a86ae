internal import Core
internal import Game
internal import Link

/// The lobby's list of the public tables that take newcomers, as their servers reported them.
struct OpenTables {
    struct Entry {
        let table: OpenTable
        let owner: NodeID

        /// Lower is better: a waiting table, then more players, then more points left to play. The
        /// code decides a tie, so that equal inputs give equal results.
        fileprivate var rank: (Int, Int, Int, UInt32) {
            let pointsLeft = table.target - Int(table.score.max() ?? 0)
            return (table.isRunning ? 1 : 0, table.seats, -pointsLeft, table.room.number)
        }
    }

    private var entries: [RoomCode: Entry] = [:]

    subscript(room: RoomCode) -> Entry? {
        get { entries[room] }
        set { entries[room] = newValue }
    }

    mutating func removeAll(where isRemoved: (Entry) -> Bool) {
        entries = entries.filter { !isRemoved($0.value) }
    }

    /// The best tables, the best one first. `isEligible` is called only for those that rank well.
    func best(_ count: Int, where isEligible: (Entry) -> Bool) -> [OpenTable] {
        var best: [Entry] = []
        for entry in entries.values {
            let place = best.lastIndex { $0.rank < entry.rank }.map { $0 + 1 } ?? 0
            guard place < count, isEligible(entry) else { continue }
            best.insert(entry, at: place)
            if best.count > count { best.removeLast() }
        }
        return best.map(\.table)
    }
}
