/// The hash chain of an audit log: the last written entry, and the gaps that the next entries must
/// record. It does no I/O.
///
/// The caller writes the result of `lines(for:)` and then MUST call `written` or `failed`. Entries
/// that could not be written are counted. The next successful write begins with an entry that
/// records them.
struct AuditChain {
    /// A gap or an interruption that the log must record.
    enum Gap: Equatable, Sendable {
        /// Entries could not be written.
        case lost(count: UInt64, reason: String, since: String)
        /// Entries were in the file, but are missing now.
        case cut(from: UInt64, through: UInt64)
        /// The file contains an unfinished line of this many bytes.
        case torn(bytes: Int)
        /// The file with the entries up to this one was moved, deleted or emptied.
        case displaced(AuditFileChange, after: UInt64)
    }

    /// The last entry that is known to be in the file.
    private(set) var head: AuditHead
    private(set) var pendingGaps: [Gap]
    private let node: String
    private let key: AuditKey
    private var pending: AuditHead?

    init(head: AuditHead, pendingGaps: [Gap] = [], node: String, key: AuditKey) {
        self.head = head
        self.pendingGaps = pendingGaps
        self.node = node
        self.key = key
    }

    /// Adds a gap that the next lines will record.
    mutating func add(_ gap: Gap) { pendingGaps.append(gap) }

    /// Returns the lines to write: the recorded gaps, and then the event if there is one.
    mutating func lines(for event: AuditEvent?, time: String) -> [UInt8] {
        var next = head
        var bytes: [UInt8] = []
        for event in pendingGaps.map(\.event) + [event].compactMap(\.self) {
            let entry = AuditEntry(
                event, sequence: next.sequence + 1, time: time, node: node, after: next.mac,
                key: key)
            bytes += entry.line
            next = AuditHead(sequence: entry.sequence, mac: entry.mac)
        }
        pending = next
        return bytes
    }

    mutating func written() {
        guard let pending else { return }
        head = pending
        self.pending = nil
        pendingGaps = []
    }

    /// Handles a failed write.
    ///
    /// - Parameters:
    ///   - torn: how many bytes of the lines are in the file nevertheless.
    ///   - isLost: whether the lines included an event, and not only records of gaps.
    mutating func failed(_ reason: String, torn: Int, time: String, isLost: Bool = true) {
        pending = nil
        if torn > 0 { pendingGaps.append(.torn(bytes: torn)) }
        guard isLost else { return }
        for index in pendingGaps.indices {
            if case .lost(let count, let reason, let since) = pendingGaps[index] {
                pendingGaps[index] = .lost(count: count + 1, reason: reason, since: since)
                return
            }
        }
        pendingGaps.append(.lost(count: 1, reason: reason, since: time))
    }
}

extension AuditChain.Gap {
    static let eventName = "gap"
    /// The name of the first entry in a file, if this program did not close the previous file
    /// itself.
    static let continued = "continued"

    var event: AuditEvent {
        switch self {
        case .lost(let count, let reason, let since):
            AuditEvent(
                Self.eventName,
                [("kind", "lost"), ("count", "\(count)"), ("reason", reason), ("since", since)])
        case .cut(let from, let through):
            AuditEvent(
                Self.eventName, [("kind", "cut"), ("from", "\(from)"), ("through", "\(through)")])
        case .torn(let bytes):
            AuditEvent(Self.eventName, [("kind", "torn"), ("bytes", "\(bytes)")])
        case .displaced(let change, let sequence):
            AuditEvent(
                Self.continued, [("after", "\(sequence)"), ("file", "\(change.rawValue)")])
        }
    }
}

/// The number and the MAC of the last entry that a node has written. It is stored beside the log.
package struct AuditHead: Equatable, Sendable {
    /// 0 before the first entry.
    package var sequence: UInt64
    package var mac: AuditMAC

    package init(sequence: UInt64, mac: AuditMAC) {
        self.sequence = sequence
        self.mac = mac
    }

    /// Parses `SEQUENCE:MAC`, the format of the head file and of the daemon's log.
    package init?(text: some StringProtocol) {
        let parts = text.split(separator: ":", maxSplits: 1)
        guard parts.count == 2, let sequence = UInt64(parts[0]), sequence < UInt64(Int64.max),
            let mac = AuditMAC(hex: parts[1].prefix { !$0.isWhitespace })
        else { return nil }
        self.init(sequence: sequence, mac: mac)
    }

    package var text: String { "\(sequence):\(mac)" }
}
