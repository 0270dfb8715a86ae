internal import Core

extension Table {
    /// The events of each action after `version`.
    ///
    /// - Returns: `nil` if the history does not reach back to `version`, or the table has not
    ///   reached it.
    public func commits(after version: UInt64) -> [PastCommit]? {
        guard version >= history.baseVersion, version <= history.version else { return nil }
        // After a failover most players have missed nothing, and a replay shuffles the cards again.
        guard version < history.version else { return [] }
        var commits: [PastCommit] = []
        let replayed = history.replay(identity) { commit in
            if commit.version > version { commits.append(commit) }
        }
        invariant(replayed != nil, "the history can be replayed")
        return replayed == nil ? nil : commits
    }
}

extension TableHistory {
    /// Applies all entries to `base`, one after the other.
    ///
    /// - Parameter each: called with the events of each entry.
    /// - Returns: the rebuilt history and the position that it leads to, or `nil` if an entry
    ///   breaks the rules.
    func replay(
        _ identity: TableIdentity, each: (PastCommit) -> Void
    ) -> (TableHistory, Position)? {
        var position = base
        var rebuilt = TableHistory(base: base, version: baseVersion)
        var rest = details[...]
        for entry in entries {
            let turn = position.turn(limitMilliseconds: nil)
            guard let (action, seat) = EntryCode.decode(entry, turn: turn?.seat, details: &rest)
            else { return nil }
            let seating = Seating(position)
            let handBefore = position.handNumber
            guard let events = try? position.perform(action, by: seat, of: identity) else {
                return nil
            }
            rebuilt.record(
                action, by: seat, position: position,
                beginsHand: position.handNumber > handBefore)
            each(
                PastCommit(
                    version: rebuilt.version, events: events, seating: (seating, Seating(position)))
            )
        }
        return (rebuilt, position)
    }
}

/// The events of one earlier action, with the version that it led to.
public struct PastCommit: Sendable {
    public var version: UInt64
    public var events: [Event]
    /// The guests' seats around the action. Both are empty without a company.
    public var seating: (before: Seating, after: Seating)

    public func changesSeat(of guest: Guest.Number?) -> Bool {
        seating.before.seat(of: guest) != seating.after.seat(of: guest)
    }

    public var isRematch: Bool { if case .company(.rematch) = events.first { true } else { false } }
}

/// Which guest has which seat at one moment.
public struct Seating: Sendable {
    private let numbers: InlineArray<4, Guest.Number?>

    public init(_ position: borrowing Position) {
        numbers = InlineArray { position.seats[$0]?.guest?.number }
    }

    public func seat(of guest: Guest.Number?) -> Seat? {
        guest.flatMap { guest in Seat.all.first { numbers[$0.index] == guest } }
    }
}
