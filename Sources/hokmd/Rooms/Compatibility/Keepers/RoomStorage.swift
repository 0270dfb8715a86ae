internal import Core
internal import Game

/// Tracks which revisions of one room need a record on disk, and which of them still wait for it.
struct RoomStorage {
    /// The epoch and the kind of the latest record; nil before the first.
    private var written: (epoch: UInt64, isExact: Bool)?
    /// The latest revision for which `needsRecord` has decided.
    private var revision: UInt64 = 0
    /// In ascending order, with the batch that has each one's record.
    private var awaited: [(revision: UInt64, sequence: UInt64)] = []
    /// The batch with the first record of the epoch, until it is confirmed.
    private var firstOfEpoch: UInt64?
    /// The batch with the latest record.
    var latestBatch: UInt64?
    /// Since when a revision has waited for a disk.
    private(set) var pendingSince: Milliseconds?

    var isExact: Bool { written?.isExact ?? false }

    /// Players may see the revisions up to this one.
    var released: UInt64 { pendingSince == nil ? .max : max(1, awaited[0].revision) - 1 }

    /// Whether no record waits that is the first of its epoch.
    var hasStoredEpoch: Bool { firstOfEpoch == nil }

    /// Whether the room's present state must be written.
    ///
    /// A change between exact records and checkpoints needs one too. Otherwise an exact record would
    /// stay on disk while the hand goes on.
    ///
    /// - Parameter eachRevision: whether every new revision needs a record.
    mutating func needsRecord(
        revision: UInt64, epoch: UInt64, isExact: Bool, eachRevision: Bool
    ) -> Bool {
        defer { self.revision = revision }
        guard let written, written == (epoch, isExact) else { return true }
        return eachRevision && revision > self.revision
    }

    mutating func wrote(epoch: UInt64, isExact: Bool, in sequence: UInt64, now: Milliseconds) {
        invariant(
            written?.epoch ?? 0 <= epoch && latestBatch ?? 0 <= sequence, "records are in order")
        if written?.epoch != epoch { firstOfEpoch = sequence }
        // The first record also stands for the revisions before it.
        awaited.append((written == nil ? 0 : revision, sequence))
        (written, latestBatch) = ((epoch, isExact), sequence)
        pendingSince = pendingSince ?? now
    }

    /// Whether a migration holds back all revisions.
    var isPaused: Bool { awaited.first?.sequence == .max }

    mutating func pause(now: Milliseconds) {
        if !isPaused { awaited.insert((0, .max), at: 0) }
        pendingSince = pendingSince ?? now
    }

    /// The next record stands for the revisions of the pause.
    mutating func resume(now: Milliseconds) {
        awaited.removeFirst()
        (written, pendingSince) = (nil, awaited.isEmpty ? nil : now)
    }

    /// Records that no keeper gets the room's changes.
    mutating func forget() { written = nil }

    /// - Returns: how long the oldest of the confirmed revisions has waited; nil if there is none.
    mutating func confirm(through sequence: UInt64, now: Milliseconds) -> Milliseconds? {
        guard let since = pendingSince, awaited[0].sequence <= sequence else { return nil }
        if firstOfEpoch ?? .max <= sequence { firstOfEpoch = nil }
        awaited.removeAll { $0.sequence <= sequence }
        pendingSince = awaited.isEmpty ? nil : now
        return now - since
    }
}
