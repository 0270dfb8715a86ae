/// The events of one earlier action, with the version that it led to.
public struct PastCommit: Sendable {
    public var version: UInt64
    public var events: [Event]
    /// The guests' seats around the action. Both are empty at level 1.
    public var seating: (before: Seating, after: Seating)

    public func changesSeat(of guest: Guest.Number?) -> Bool {
        seating.before.seat(of: guest) != seating.after.seat(of: guest)
    }

    public var changesOptions: Bool {
        if case .company(.options) = events.first { true } else { false }
    }

    public var isRematch: Bool { if case .company(.rematch) = events.first { true } else { false } }
}
