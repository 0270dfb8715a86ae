package import Gossip

/// The state directory of one node. Completed writes survive a crash. Writes in progress may
/// survive or not.
package struct SimulatedDisk: Sendable {
    /// Identifies the directory (`VoterID.disk`).
    package internal(set) var id: UInt64
    private var durable: [UInt8]
    private var pending: [(token: UInt64, bytes: [UInt8])] = []
    /// An older state, for faults that restore a backup.
    private var backup: [UInt8]
    /// How long a write takes.
    package var delay: ClosedRange<Duration> = .microseconds(200)...(.milliseconds(3))
    /// Whether writes fail.
    package var isBroken = false
    /// The number of the node's last instance that used this directory (`StateDirectory`).
    package internal(set) var instance: UInt64 = 0
    /// The token of the write in progress. Records that arrive in the meantime are written together
    /// after it, because a later record contains everything that an earlier one does.
    private var writing: UInt64?

    package init(id: UInt64) {
        self.id = id
        durable = Promises(disk: id).encode()
        backup = durable
    }

    /// The record that a node reads when it starts with this disk.
    package var stored: Promises? { try? Promises(decoding: durable) }

    mutating func write(_ record: Promises, token: UInt64) {
        pending.append((token, record.encode()))
    }

    /// Starts the next write and returns its token. Returns nil if a write is in progress or
    /// nothing is waiting.
    mutating func begin() -> UInt64? {
        guard writing == nil, let last = pending.last else { return nil }
        writing = last.token
        return last.token
    }

    /// Completes the write with this token and all writes before it. A broken disk stores nothing.
    mutating func complete(_ token: UInt64) {
        writing = nil
        while let first = pending.first, first.token <= token {
            if !isBroken { durable = first.bytes }
            pending.removeFirst()
        }
    }

    /// Stops the machine. The first `count` waiting writes reach the disk, the others are lost.
    mutating func crash(keeping count: Int) {
        for write in pending.prefix(count) where !isBroken { durable = write.bytes }
        pending = []
        writing = nil
    }

    var pendingCount: Int { pending.count }

    /// Replaces the directory by a new, empty one.
    mutating func replace(id: UInt64) {
        self = SimulatedDisk(id: id)
    }

    mutating func saveBackup() { backup = durable }
    mutating func restoreBackup() { durable = backup }

    /// Restores a copy of the backup. The copy gets a new id, so the node is another voter, and it
    /// has an old view.
    mutating func restoreCopy(id: UInt64) {
        let view = (try? Promises(decoding: backup))?.view
        self = SimulatedDisk(id: id)
        durable = Promises(disk: id, view: view).encode()
        backup = durable
    }
}
