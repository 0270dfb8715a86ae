internal import Core

/// The records that are being written to disk, each with the action that waits for it. A message
/// that binds this node is sent only after the matching record is on disk.
struct PendingWrites: Sendable {
    /// An action that must wait until a record is on disk.
    enum Action: Sendable {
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

    var isFull: Bool { pending.count >= GossipLimits.unwrittenMax }

    /// Whether this record is on disk, and no other one is about to replace it.
    func isStored(_ record: Promises) -> Bool { pending.isEmpty && lastStored == record }

    /// Returns the token with which the shell reports the write.
    mutating func add(_ record: Promises, then action: Action) -> UInt64 {
        lastToken += 1
        pending.append(Write(token: lastToken, record: record, action: action))
        return lastToken
    }

    /// Removes and returns the write with this token and all writes before it.
    mutating func complete(through token: UInt64) -> [Write] {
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
