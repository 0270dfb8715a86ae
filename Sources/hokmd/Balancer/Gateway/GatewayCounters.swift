public import Link
internal import Synchronization

/// The counters of one event loop. Only that loop writes them; any thread may read them.
public final class GatewayCounters: Sendable {
    private let values = InlineArray<256, Atomic<Int>> { _ in Atomic(0) }
    /// The ended stays in a room, and their total length.
    private let stays = Mutex((counts: Counts(), length: Duration.zero))

    public init() {
        precondition(Counter.allCases.count <= values.count, "each counter needs a slot")
    }

    public subscript(counter: Counter) -> Int { values[counter.rawValue].load(ordering: .relaxed) }

    public var counts: Counts {
        var counts = stays.withLock { $0.counts }
        for counter in Counter.allCases { counts[counter] = self[counter] }
        return counts
    }

    public var stayLength: Duration { stays.withLock { $0.length } }

    /// Counts a closed connection that was in a room for this long.
    public func count(stay: Duration) {
        let earlierBuckets = Counts.stayBounds.prefix { stay > .seconds($0) }.map { _ in 0 }
        stays.withLock {
            $0.counts += Counts(stays: earlierBuckets + [1])
            $0.length += stay
        }
    }

    /// Only the owning event loop may call this, because it uses a load and a store, which are
    /// cheaper than an atomic addition and sufficient with one writer.
    public func count(_ counter: Counter) {
        values[counter.rawValue].store(self[counter] &+ 1, ordering: .relaxed)
    }
}
