internal import Core
internal import Game
internal import HeapModule

/// The timers of all rooms.
///
/// Outdated entries stay in the heap until they are due: checking a room that has nothing to do
/// costs less than finding its entry.
struct TimerQueue {
    private struct Entry: Comparable {
        var deadline: Instant
        var room: RoomCode

        static func < (left: Entry, right: Entry) -> Bool { left.deadline < right.deadline }
    }

    private var heap = Heap<Entry>()
    /// The earliest entry of each room in the heap.
    private var earliest: [RoomCode: Instant] = [:]

    var nextDeadline: Instant? { heap.min?.deadline }

    var first: (deadline: Instant, room: RoomCode)? { heap.min.map { ($0.deadline, $0.room) } }

    mutating func schedule(_ room: RoomCode, at deadline: Instant?) {
        guard let deadline, deadline < (earliest[room] ?? .never) else { return }
        earliest[room] = deadline
        heap.insert(Entry(deadline: deadline, room: room))
    }

    /// Removes and returns the next room whose timer is due.
    mutating func popDue(at now: Instant) -> RoomCode? {
        guard let first = heap.min, first.deadline <= now else { return nil }
        heap.removeMin()
        if earliest[first.room] == first.deadline { earliest[first.room] = nil }
        return first.room
    }

    mutating func forget(_ room: RoomCode) {
        earliest[room] = nil
    }
}
