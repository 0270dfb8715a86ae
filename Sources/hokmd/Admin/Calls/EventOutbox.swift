package import Link

/// The latest events of a node, and how many of them each scaler has acknowledged.
///
/// Acknowledged events are kept too, so that a scaler that starts later gets those that it missed.
package struct EventOutbox: Sendable {
    package struct Batch: Equatable, Sendable {
        package let events: [NodeEvent]
        fileprivate let lastNumber: UInt64
    }

    package static let eventsMax = 256

    private var events: [(number: UInt64, event: NodeEvent)] = []
    private var lastNumber: UInt64 = 0
    private var acknowledged: [ServerInstance: UInt64] = [:]

    package init() {}

    /// Adds an event. If the outbox is full, it drops the oldest one.
    package mutating func add(_ event: NodeEvent) {
        lastNumber += 1
        events.append((lastNumber, event))
        if events.count > Self.eventsMax { events.removeFirst() }
    }

    /// Removes an event that turned out to be wrong.
    package mutating func withdraw(key: String) { events.removeAll { $0.event.key == key } }

    /// The oldest events that a scaler has not acknowledged; nil if there are none.
    package func batch(for scaler: ServerInstance) -> Batch? {
        let known = acknowledged[scaler] ?? 0
        let next = events.drop { $0.number <= known }.prefix(RecordEvents.countMax)
        return next.last.map { Batch(events: next.map(\.event), lastNumber: $0.number) }
    }

    package mutating func acknowledge(_ batch: Batch, by scaler: ServerInstance) {
        acknowledged[scaler] = max(batch.lastNumber, acknowledged[scaler] ?? 0)
    }

    /// Deletes the acknowledgements of all other scalers.
    package mutating func keep(scalers: [ServerInstance]) {
        acknowledged = acknowledged.filter { scalers.contains($0.key) }
    }
}
