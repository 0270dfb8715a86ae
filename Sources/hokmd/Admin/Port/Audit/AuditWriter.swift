/// Appends entries to an audit log's storage: continues after changes to the file, rotates it, and
/// deletes old files. May block; not safe for concurrent use.
struct AuditWriter<Storage: AuditStorage> {
    private var chain: AuditChain
    private(set) var storage: Storage
    private let bytesMax: Int
    /// How many older files to keep.
    private let filesMax: Int
    private(set) var isWritable = true
    private(set) var lostCount: UInt64 = 0

    /// Continues after the last entry of an existing log.
    ///
    /// - Parameters:
    ///   - contents: the newest file that is not empty.
    ///   - head: the head stored beside the log.
    init(
        _ storage: Storage, contents: [UInt8], head: AuditHead?, bytesMax: Int,
        filesMax: Int = .max, node: String, key: AuditKey
    ) {
        var end = AuditHead(sequence: 0, mac: .none)
        var pendingGaps: [AuditChain.Gap] = []
        var lines = contents.split(separator: 0x0A, omittingEmptySubsequences: false)
        let torn = lines.popLast().map(\.count) ?? 0
        while let line = lines.popLast() {
            if let entry = AuditEntry(line: line, key: key) {
                end = AuditHead(sequence: entry.sequence, mac: entry.mac)
                break
            }
            // Skips complete lines that are not entries: the verifier reports them.
        }
        if torn > 0 { pendingGaps.append(.torn(bytes: torn)) }
        if let head, head.sequence > end.sequence {
            pendingGaps.append(.cut(from: end.sequence + 1, through: head.sequence))
            end = head
        }
        self.storage = storage
        self.bytesMax = bytesMax
        self.filesMax = filesMax
        mustEndLine = torn > 0
        chain = AuditChain(head: end, pendingGaps: pendingGaps, node: node, key: key)
    }

    /// Whether the file ends with an unfinished line.
    private var mustEndLine: Bool

    /// The last entry that was written.
    var head: AuditHead { chain.head }

    /// Writes an event and the gaps before it.
    ///
    /// - Parameters:
    ///   - event: nil to record only gaps, if there are any.
    ///   - syncs: whether to return only once the data would survive a power failure.
    mutating func append(_ event: AuditEvent?, time: String, syncs: Bool) throws(AuditFault) {
        do throws(AuditFault) {
            try reopenIfNeeded()
            let isFull = storage.bytesCount >= bytesMax
            if isFull { try storage.rotate(last: chain.head.sequence) }
            try write(event, time: time)
            if syncs { try storage.sync() }
            if isFull { try prune(time: time) }
            isWritable = true
        } catch {
            isWritable = false
            if event != nil { lostCount += 1 }
            chain.failed(error.reason, torn: error.torn, time: time, isLost: event != nil)
            throw error
        }
    }

    /// Whether `append` has work to do without an event.
    var isBehind: Bool { !isWritable || storage.change() != nil }

    /// Reopens the log's path if the file there was moved, deleted or emptied.
    private mutating func reopenIfNeeded() throws(AuditFault) {
        guard let change = storage.change() else { return }
        let torn = try storage.reopen()
        chain.add(.displaced(change, after: chain.head.sequence))
        mustEndLine = torn > 0
        if torn > 0 { chain.add(.torn(bytes: torn)) }
    }

    private mutating func write(_ event: AuditEvent?, time: String) throws(AuditFault) {
        let lines = chain.lines(for: event, time: time)
        try storage.append(mustEndLine ? [0x0A] + lines : lines)
        mustEndLine = false
        chain.written()
        storage.keep(head)
    }

    /// Deletes the oldest files. The log records this first: otherwise the deletion would look like
    /// tampering.
    private mutating func prune(time: String) throws(AuditFault) {
        let surplus = storage.surplus(keeping: filesMax)
        guard let last = surplus.last else { return }
        try write(AuditEvent(AuditVerifier.pruned, [("through", "\(last)")]), time: time)
        try storage.sync()
        storage.remove(surplus)
    }
}
