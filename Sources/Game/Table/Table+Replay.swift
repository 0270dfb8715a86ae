extension Table {
    /// The events of each action after `version`.
    ///
    /// - Returns: `nil` if the history does not reach back to `version`, or the table has not
    ///   reached it.
    public func commits(after version: UInt64) -> [PastCommit]? {
        guard version >= history.baseVersion, version <= history.version else { return nil }
        var commits: [PastCommit] = []
        let replayed = history.replay(identity) { commit in
            if commit.version > version { commits.append(commit) }
        }
        precondition(replayed != nil, "the history holds an action that the table refuses")
        return commits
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
        var rest = texts[...]
        for entry in entries {
            let turn = position.turn(limitMilliseconds: nil)
            guard let (action, seat) = EntryCode.decode(entry, turn: turn?.seat, texts: &rest)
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
