internal import Core
package import Logging
package import Monitoring
internal import NIOPosix
internal import Platform
internal import Synchronization

/// The node's audit log. A thread of its own writes the entries one after the other, so that no
/// event loop waits for the disk.
package final class AuditLog: AuditSink {
    /// Bytes after which the log continues in a new file: about 50,000 entries.
    package static let fileBytesMax = 16 << 20

    /// The default number of older files to keep: 1 GiB.
    package static let filesMax = 64

    private struct Status {
        var head: AuditHead
        var lostCount: UInt64 = 0
        var fault: AuditFault?
    }

    /// Locked while the disk is waited for, so only `thread` may use it.
    private let writer: Mutex<AuditWriter<AuditDisk>>
    /// What event loops read.
    private let status: Mutex<Status>
    private let thread = NIOThreadPool(numberOfThreads: 1)
    private let log: Logger

    /// Opens or creates the log at `path`. Its key is in `path.key`, which is created if it does
    /// not exist. Blocks.
    ///
    /// - Parameter filesMax: how many older files to keep. The oldest is deleted when there is one
    ///   more.
    package init(
        path: String, node: String, log: Logger, fileBytesMax: Int = fileBytesMax,
        filesMax: Int = filesMax
    ) throws {
        let key = try AuditKey.ofFile("\(path).key")
        let disk = try AuditDisk(path: path)
        let writer = AuditWriter(
            disk, contents: disk.contents, head: disk.head, bytesMax: fileBytesMax,
            filesMax: filesMax, node: node, key: key)
        status = Mutex(Status(head: writer.head))
        self.writer = Mutex(writer)
        self.log = log
        thread.start()
    }

    /// Writes an event and returns once it is on disk, where it survives a power failure.
    package func record(_ event: AuditEvent) async throws {
        try await thread.runIfActive { try self.append(event, syncs: true) }
    }

    /// Writes an event soon, without waiting. Events that can't be written are counted, and the log
    /// records the gap once it is writable again.
    package func note(_ event: AuditEvent) {
        thread.submit { outcome in
            guard outcome == .active else { return }
            // `append` has already counted and logged the failure.
            try? self.append(event, syncs: false)
        }
    }

    /// Continues the log if its file was moved, deleted or emptied, and tries again if the last
    /// write failed. So an alarm ends without waiting for the next operator action, and no entry is
    /// lost. To be called once a second, and after SIGHUP.
    package func reopenIfNeeded() {
        thread.submit { outcome in
            guard outcome == .active, self.writer.withLock({ $0.isBehind }) else { return }
            // `append` counts and logs a failure, and the next call tries again.
            try? self.append(nil, syncs: true)
        }
    }

    /// Whether the last entry could be written.
    package var isWritable: Bool { fault == nil }

    /// Why the last entry could not be written; nil if it was written.
    package var fault: String? { status.withLock { $0.fault?.reason } }

    /// Stops the thread after it has written all pending events. Nothing can be recorded
    /// afterwards.
    package func close() async {
        try? await thread.runIfActive {
            self.writer.withLock { $0.storage.closeFiles() }
        }
        try? await thread.shutdownGracefully()
    }

    /// The log's metrics: whether it is writable, and how many entries exist and were lost.
    package func families() -> [MetricFamily] {
        let (isWritable, head, lost) = status.withLock { ($0.fault == nil, $0.head, $0.lostCount) }
        return [
            MetricFamily(
                "hokmd_audit_writable", .gauge,
                "Whether the audit log can be written: 0 means that actions are refused.",
                isWritable ? 1 : 0),
            MetricFamily(
                "hokmd_audit_entries_total", .counter, "Entries of the audit log.",
                Double(head.sequence)),
            MetricFamily(
                "hokmd_audit_lost_total", .counter,
                "Entries that could not be written; the log records the gap.", Double(lost)),
        ]
    }

    private func append(_ event: AuditEvent?, syncs: Bool) throws(AuditFault) {
        let time = RFC3339.text(nanoseconds: SystemClock.nanoseconds)
        let wasAlarmed = !isWritable
        let new = writer.withLock { writer -> Status in
            var fault: AuditFault?
            do throws(AuditFault) {
                try writer.append(event, time: time, syncs: syncs)
            } catch { fault = error }
            return Status(head: writer.head, lostCount: writer.lostCount, fault: fault)
        }
        status.withLock { $0 = new }
        if let fault = new.fault {
            if !wasAlarmed { log.error("audit log not writable", metadata: ["reason": "\(fault)"]) }
            throw fault
        }
        if wasAlarmed { log.notice("audit log writable again") }
        // If the journal is sent to another machine, this line allows a check that the audit log is
        // complete.
        if let event, syncs {
            log.info("audit", metadata: ["event": "\(event.name)", "head": "\(new.head.text)"])
        }
    }
}

/// Where the admin port records what operators do: this node's audit log, or another node's.
package protocol AuditSink: Sendable {
    /// Returns once the event is on disk.
    func record(_ event: AuditEvent) async throws
    /// Records the event soon, if that is possible.
    func note(_ event: AuditEvent)
}
