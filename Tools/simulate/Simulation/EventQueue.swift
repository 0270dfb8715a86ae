internal import Core
internal import Keys

/// A priority queue of the events to come, ordered by time. Events of the same time keep the order
/// in which they were added.
///
/// It is a binary heap of its own because every step of a run uses it. A heap that can also return
/// the greatest element takes twice as long.
struct EventQueue<Payload> {
    private struct Key {
        let at: Int64
        let order: UInt64
        let slot: Int

        func precedes(_ other: Key) -> Bool {
            at == other.at ? order < other.order : at < other.at
        }
    }

    // The payloads keep their slots. Only the small keys move through the heap.
    private var heap: [Key] = []
    private var slots: [Payload?] = []
    private var free: [Int] = []
    private var order: UInt64 = 0

    var next: Instant? { heap.first.map { Instant(nanoseconds: $0.at) } }
    var count: Int { heap.count }

    mutating func add(_ payload: consuming Payload, at: Instant) {
        order += 1
        let slot = free.popLast() ?? slots.count
        if slot == slots.count { slots.append(payload) } else { slots[slot] = payload }
        let key = Key(at: at.nanoseconds, order: order, slot: slot)
        heap.append(key)
        heap.withUnsafeMutableBufferPointer { heap in
            var place = heap.count - 1
            while place > 0, key.precedes(heap[(place - 1) / 2]) {
                heap[place] = heap[(place - 1) / 2]
                place = (place - 1) / 2
            }
            heap[place] = key
        }
    }

    mutating func popFirst() -> Payload? {
        guard let first = heap.first, let last = heap.popLast() else { return nil }
        if !heap.isEmpty { sink(last) }
        free.append(first.slot)
        return slots[first.slot].take()
    }

    /// Inserts a key from the top of the heap downwards.
    private mutating func sink(_ key: Key) {
        heap.withUnsafeMutableBufferPointer { heap in
            var place = 0
            while 2 * place + 1 < heap.count {
                var child = 2 * place + 1
                if child + 1 < heap.count, heap[child + 1].precedes(heap[child]) { child += 1 }
                guard heap[child].precedes(key) else { break }
                heap[place] = heap[child]
                place = child
            }
            heap[place] = key
        }
    }
}
