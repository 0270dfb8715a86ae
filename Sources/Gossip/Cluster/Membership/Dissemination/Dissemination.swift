public import Core

/// The queue of news that is added to outgoing packets. Each item is sent a limited number of
/// times, and the items that were sent least often go first (SWIM, section 4.1).
///
/// The queue stores only the subject of each item. The content is read from the table when a packet
/// is built, so it is always current.
public struct Dissemination: Sendable {
    /// What an item of news is about.
    public enum Subject: Hashable, Sendable {
        /// The member's current record.
        case member(NodeID)
        /// One member suspects another. Each accuser is a separate item, because only different
        /// accusers count as confirmations.
        case suspicion(NodeID, by: NodeID)
        /// One of the stored announcements, by its key.
        case announcement(UInt64)
    }

    /// One item of news and how often it was sent.
    public struct Item: Sendable {
        public let subject: Subject
        public var sent = 0
    }

    public private(set) var items: [Item] = []
    /// When news is sent next in packets of its own, and when that happened last.
    var nextRound = Instant.never
    var lastRound = Instant.origin

    public init() {}

    public var isEmpty: Bool { items.isEmpty }

    /// Brings the next round forward, but keeps 20 ms between two rounds.
    mutating func scheduleRound(now: Instant) {
        nextRound = min(nextRound, max(now, lastRound.advanced(by: .milliseconds(20))))
    }

    /// Adds news. It replaces older news about the same subject.
    public mutating func add(_ subject: Subject) {
        switch subject {
        case .member(let id):
            items.removeAll {
                switch $0.subject {
                case .member(let other): other == id
                case .suspicion(let other, _): other == id
                case .announcement: false
                }
            }
        case .suspicion, .announcement:
            items.removeAll { $0.subject == subject }
        }
        // `items` is sorted by `sent`, so the new item goes first.
        items.insert(Item(subject: subject), at: 0)
    }

    public mutating func removeAll(of id: NodeID) {
        items.removeAll {
            switch $0.subject {
            case .member(let other), .suspicion(let other, _): other == id
            case .announcement: false
            }
        }
    }

    /// Passes the items to `write`, those sent least often first, until `write` returns `.full`.
    /// Then removes the items that were sent `limit` times.
    public mutating func fill(limit: Int, _ write: (Subject) -> Outcome) {
        var position = 0
        var changed = false
        while position < items.count {
            let outcome = write(items[position].subject)
            if outcome == .full { break }
            items[position].sent = outcome == .obsolete ? limit : items[position].sent + 1
            changed = true
            position += 1
        }
        guard changed else { return }
        items.removeAll { $0.sent >= limit }
        items.sort { $0.sent < $1.sent }
    }

    /// The result of adding one item to a packet.
    public enum Outcome: Equatable {
        case written
        /// The item does not fit into the packet.
        case full
        /// The item is obsolete and can be removed.
        case obsolete
    }
}
