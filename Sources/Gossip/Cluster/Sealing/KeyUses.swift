internal import Core

/// Stores when each key last sealed or opened a packet.
///
/// It is a list because there are few keys, and each packet updates an entry.
struct KeyUses: Sendable {
    private var uses: [(id: UInt32, at: Instant)] = []

    subscript(id: UInt32) -> Instant? { uses.first { $0.id == id }?.at }

    mutating func record(_ id: UInt32, at now: Instant) {
        for index in uses.indices where uses[index].id == id {
            uses[index].at = now
            return
        }
        uses.append((id, now))
    }
}
