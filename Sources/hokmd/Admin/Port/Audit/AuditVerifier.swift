internal import Text

/// Checks audit logs: whether entries are missing or were changed. It does no I/O.
package struct AuditVerifier {
    package enum Finding: Equatable, Sendable, CustomStringConvertible {
        /// The line is not a valid entry under this key: it was changed, or this log never
        /// contained it.
        case altered(file: String, line: Int)
        /// Entries are missing before this line.
        case missing(from: UInt64, through: UInt64, file: String, line: Int)
        /// The entry's chained MAC or number does not follow from the previous entry.
        case unchained(sequence: UInt64, file: String, line: Int)
        /// The last entries that are known to have been written are missing.
        case cut(after: UInt64, through: UInt64)
        /// Why the entries up to this one are missing, as the node recorded it.
        case displaced(after: UInt64, change: String, time: String)
        /// The node itself recorded a gap here.
        case gap(sequence: UInt64, text: String)

        /// Whether the finding indicates tampering, and not only a gap that the node recorded
        /// itself.
        package var isFault: Bool {
            switch self {
            case .gap, .displaced: false
            case .altered, .missing, .unchained, .cut: true
            }
        }

        package var description: String {
            switch self {
            case .altered(let file, let line):
                "\(file):\(line): changed, or written with another key"
            case .missing(let from, let through, let file, let line):
                from == through
                    ? "\(file):\(line): entry \(from) is missing before this line"
                    : "\(file):\(line): entries \(from) to \(through) are missing before this line"
            case .unchained(let sequence, let file, let line):
                "\(file):\(line): entry \(sequence) does not follow the one before it"
            case .cut(let after, let through):
                "cut at its end: entries \(after + 1) to \(through) are missing"
            case .displaced(let sequence, let change, let time):
                Self.explanation(of: change, after: sequence, time)
            case .gap(let sequence, let text): "entry \(sequence) records a gap: \(text)"
            }
        }
    }

    package private(set) var findings: [Finding] = []
    /// What the first entry records about the file before it.
    private var displacedAtFirst: Finding?
    /// The lowest and the highest entry number.
    package private(set) var first: UInt64?
    package private(set) var last: UInt64?
    private let key: AuditKey
    /// The name of the entry that records which of the oldest files were deleted.
    static let pruned = "pruned"
    private var prunedThrough: UInt64 = 0
    private var firstFile = ""
    private var previous: AuditMAC?
    private var macs: [UInt64: AuditMAC] = [:]
    /// Invalid lines since the last valid entry. A line is accepted if the next entry records it as
    /// partially written.
    private var broken: [(file: String, line: Int, bytes: Int)] = []
    /// Beyond this number, only the start of a run of invalid lines is reported. A file that is no
    /// log would otherwise fill the memory.
    private static let findingsMax = 100_000

    package init(key: AuditKey) {
        self.key = key
    }

    /// Reads one file of the log. Files MUST be passed in the order in which they were written.
    package mutating func read(_ bytes: [UInt8], file: String) {
        for (index, line) in TextLines(bytes).enumerated() {
            guard let entry = AuditEntry(line: line, key: key) else {
                // The next entry can excuse one line, so two are always kept.
                if broken.count < max(2, Self.findingsMax - findings.count) {
                    broken.append((file, index + 1, line.count))
                }
                continue
            }
            follow(entry, file: file, line: index + 1)
        }
    }

    /// Completes the check. With the stored head, missing entries at the log's end are also found.
    /// If all files were read (`isWhole`), missing entries at the beginning are found too, unless
    /// the log records their deletion.
    package mutating func finish(head: AuditHead? = nil, isWhole: Bool = false) {
        reportBroken()
        if isWhole, let first, first > prunedThrough + 1 {
            findings.append(
                .missing(from: prunedThrough + 1, through: first - 1, file: firstFile, line: 1))
            if let displacedAtFirst { findings.append(displacedAtFirst) }
        }
        guard let head else { return }
        if (last ?? 0) < head.sequence {
            findings.append(.cut(after: last ?? 0, through: head.sequence))
        } else if let mac = macs[head.sequence], mac != head.mac {
            findings.append(.unchained(sequence: head.sequence, file: "head", line: 1))
        }
    }

    private mutating func follow(_ entry: AuditEntry, file: String, line: Int) {
        acceptTornLine(entry)
        reportBroken()
        let displaced = Self.displacement(by: entry)
        if let last, let previous {
            if entry.sequence > last + 1 {
                findings.append(
                    .missing(from: last + 1, through: entry.sequence - 1, file: file, line: line))
                if let displaced { findings.append(displaced) }
            } else if entry.sequence <= last || entry.previous != previous {
                findings.append(.unchained(sequence: entry.sequence, file: file, line: line))
            }
        } else {
            first = entry.sequence
            firstFile = file
            displacedAtFirst = displaced
            if entry.sequence == 1, entry.previous != .none {
                findings.append(.unchained(sequence: 1, file: file, line: line))
            }
        }
        if entry.event.name == AuditChain.Gap.eventName {
            let text = entry.event.fields.map { "\($0.key) \($0.value)" }.joined(separator: ", ")
            findings.append(.gap(sequence: entry.sequence, text: text))
        }
        if entry.event.name == Self.pruned,
            let through = entry.event.field("through")
        {
            prunedThrough = max(prunedThrough, UInt64(through) ?? 0)
        }
        last = max(entry.sequence, last ?? 0)
        previous = entry.mac
        macs[entry.sequence] = entry.mac
    }

    private static func displacement(by entry: AuditEntry) -> Finding? {
        guard entry.event.name == AuditChain.Gap.continued else { return nil }
        guard let after = entry.event.field("after").flatMap({ UInt64($0) }),
            let change = entry.event.field("file")
        else {
            return nil
        }
        return .displaced(after: after, change: change, time: entry.time)
    }

    private mutating func acceptTornLine(_ entry: AuditEntry) {
        guard entry.event.name == AuditChain.Gap.eventName,
            let bytes = entry.event.field("bytes"),
            let index = broken.firstIndex(where: { "\($0.bytes)" == bytes })
        else { return }
        broken.remove(at: index)
    }

    private mutating func reportBroken() {
        findings += broken.map { .altered(file: $0.file, line: $0.line) }
        broken = []
    }
}

extension AuditVerifier.Finding {
    fileprivate static func explanation(
        of change: String, after sequence: UInt64, _ time: String
    ) -> String {
        let file = "the file with the entries up to \(sequence)"
        return switch change {
        case AuditFileChange.moved.rawValue:
            "\(file) was moved away (noticed at \(time)): name it too, if it still exists"
        case AuditFileChange.emptied.rawValue:
            "\(file) was emptied (noticed at \(time)): name its copy too. Entries that were written while it was "
                + "copied are lost"
        default: "\(file) was \(change) (noticed at \(time))"
        }
    }
}
