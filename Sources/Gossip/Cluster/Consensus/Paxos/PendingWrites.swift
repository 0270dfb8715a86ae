internal import Core

/// The records that are being written to disk, each with the action that waits for it. A message
/// that binds this node is sent only after the matching record is on disk.
struct PendingWrites: Sendable {
    /// An action that must wait until a record is on disk.
    enum Action: Equatable, Sendable {
        case send(ViewMessage.Body, to: NodeID)
        case install(View)
    }

    struct Write: Sendable {
        let token: UInt64
        let record: Promises
        let action: Action
    }

    private var pending: [Write] = []
    private var lastToken: UInt64 = 0
    private(set) var hasFailed = false
    var lastStored: Promises?
    /// The number of the newest view that is on disk.
    var storedNumber: UInt64 = 0
    /// When a newer view comes into force although it is not on disk yet.
    var installDeadline = Instant.never
    /// How long the latest write took.
    private(set) var writeTime = Duration.zero
    /// When the write in progress began.
    private var busySince: Instant?
    private(set) var pace = DiskPace.quick

    var isFull: Bool { pending.count >= GossipLimits.unwrittenMax }

    /// Whether this record is on disk, and no other one is about to replace it.
    func isStored(_ record: Promises) -> Bool { pending.isEmpty && lastStored == record }

    /// Whether an answer about the view of this number waits for the disk.
    func holdsAnswer(about number: UInt64) -> Bool {
        pending.contains {
            if case .send = $0.action { $0.record.voter.number == number } else { false }
        }
    }

    /// Lets the action wait for the latest write, if that has the same record. So a repeated request
    /// costs no further write.
    mutating func attach(_ action: Action, to record: Promises) -> Bool {
        guard let last = pending.last, last.record == record else { return false }
        if !pending.contains(where: { $0.action == action }) {
            pending.append(Write(token: last.token, record: record, action: action))
        }
        return true
    }

    /// Starts to measure a write that has just begun, and updates `pace`.
    ///
    /// - Returns: when the write will count as hung.
    mutating func measure(limit: Duration, now: Instant) -> Instant {
        if !pending.isEmpty, busySince == nil { busySince = now }
        let end = busySince.map { $0.advanced(by: max(limit, writeTime * 2)) } ?? .never
        if pending.isEmpty || pace != .hung {
            pace = !pending.isEmpty && end <= now ? .hung : writeTime > limit ? .slow : .quick
        }
        return pace == .hung || pending.isEmpty ? .never : end
    }

    /// Discards the current measurement, because this node did not run for a while.
    mutating func resetClock() { busySince = nil }

    /// Returns the token with which the shell reports the write.
    mutating func add(_ record: Promises, then action: Action) -> UInt64 {
        lastToken += 1
        pending.append(Write(token: lastToken, record: record, action: action))
        return lastToken
    }

    /// Removes and returns the write with this token and all writes before it.
    mutating func complete(through token: UInt64, now: Instant) -> [Write] {
        if let busySince { writeTime = busySince.duration(to: now) }
        busySince = nil
        if pace == .hung { pace = .slow }
        let completed = Array(pending.prefix { $0.token <= token })
        pending.removeFirst(completed.count)
        return completed
    }

    /// Marks the disk as failed, and returns the writes that will never complete.
    mutating func fail() -> [Write] {
        hasFailed = true
        defer { pending = [] }
        return pending
    }
}
