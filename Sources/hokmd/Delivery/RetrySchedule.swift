package import Game

/// Decides when an entry is sent again, and when it is given up.
///
/// An entry's age is the sum of its delays, so no time of day is involved. The schedule is in the
/// storage, so a backlog needs no memory.
package struct RetrySchedule {
    let storage: any LedgerStorage
    let now: Milliseconds

    /// An entry waits a quarter of its age, within these limits.
    package static let delays: ClosedRange<Milliseconds> = 2_000...3_600_000
    /// The first failure after this age is the last, unless the entry has a stake.
    private static let ageMax: Milliseconds = 3 * 86_400_000
    private static let overduePerTurn = 16

    /// Stores the end of a request.
    func record(_ outcome: DeliveryOutcome, of key: String) throws(StoreFailure) {
        guard var entry = try storage.entry(key) else { return }
        // An operator has asked for it again, or has given it up meanwhile.
        guard !entry.isDelivered else { return try storage.reschedule(key, due: nil, waited: 0) }
        guard outcome != .accepted else {
            entry.isDelivered = true
            return try storage.put(entry, due: nil)
        }
        let next = Self.retry(of: entry, after: outcome, waited: try storage.waited(key), now: now)
        try storage.reschedule(key, due: next.due, waited: next.waited)
    }

    /// The time of the next attempt after a failed one, if there is one, and the entry's age then.
    package static func retry(
        of entry: SiteEntry, after outcome: DeliveryOutcome, waited: Milliseconds,
        now: Milliseconds
    ) -> (due: Milliseconds?, waited: Milliseconds) {
        let (key, age) = (entry.key, min(waited, ageMax))
        var delay = min(max(age / 4, Self.delays.lowerBound), Self.delays.upperBound)
        // The jitter keeps entries that have failed together from returning together.
        delay -= Milliseconds(ShortHash.number(of: Array("\(key) \(now)".utf8)) % UInt64(delay / 4))
        if case .refused(_, let wait?) = outcome {
            delay = max(delay, min(wait, Self.delays.upperBound))
        }
        let isOver = age >= Self.ageMax && !entry.hasStake
        return (isOver ? nil : now + delay, age + delay)
    }

    /// Ages the entries of a ledger that is not the sender, once an hour.
    ///
    /// A result with a stake becomes a new change, which the sender copies. The sender may have
    /// delivered and pruned it while this ledger was away, and it would then be owed here for ever.
    func standBy() throws(StoreFailure) {
        let hour = Self.delays.upperBound
        for (key, due) in try storage.schedule(limit: Self.overduePerTurn) where due <= now - hour {
            let age = try age(of: key) + hour
            let owed = try storage.entry(key).flatMap { $0.hasStake && !$0.isDelivered ? $0 : nil }
            if let owed { try storage.put(owed, due: now) }
            try storage.reschedule(
                key, due: owed == nil && age > Self.ageMax ? nil : now, waited: age)
        }
    }

    private func age(of key: String) throws(StoreFailure) -> Milliseconds {
        min(try storage.waited(key), Self.ageMax)
    }
}
