internal import Core

/// The actions of the current hand and the previous one, with the position before them.
///
/// Replaying the actions from `base` gives every event that a seat was sent since then. So a client
/// that reconnects gets exactly the events that it missed, even from a server that only had a
/// snapshot.
public struct TableHistory: Sendable {
    /// The table's version at `base`.
    public private(set) var baseVersion: UInt64
    public var base: Position { start.position }
    private(set) var start: PastPosition
    public private(set) var entries: [Entry] = []
    /// The texts of those entries that have one, in order, as a snapshot stores them.
    public var texts: [String] { details.map(\.text) }
    private(set) var details: [EntryDetail] = []

    /// The start of the current hand. `base` moves there when the next hand starts.
    private var handStart: Checkpoint
    private var textBytes = 0

    /// A moment in this history: the position, and the number of entries and details before it.
    private struct Checkpoint {
        var position: PastPosition
        var entryCount: Int
        var detailCount: Int
    }

    /// One action as `EntryCode` encodes it.
    public typealias Entry = UInt8

    public enum Limits {
        /// The number of stored actions. Two whole hands need 106; the rest is for chat and for
        /// players who connect, disconnect, sit down and leave.
        public static let entriesMax = 512
        /// The bytes of all stored texts.
        public static let textBytesMax = 4_096
        /// The bytes of one text: 200 characters of chat with at most four bytes each.
        public static let singleTextBytesMax = 800
    }

    public init(base: Position, version: UInt64) {
        baseVersion = version
        start = PastPosition(base)
        handStart = Checkpoint(position: start, entryCount: 0, detailCount: 0)
    }

    /// A history from a snapshot. The caller must replay it before any other use: that checks the
    /// entries and finds the start of the current hand.
    init(base: Position, version: UInt64, entries: [Entry], details: [EntryDetail]) {
        self.init(base: base, version: version)
        self.entries = entries
        self.details = details
    }

    public var version: UInt64 { baseVersion + UInt64(entries.count) }

    /// Appends the action that led to `position`.
    ///
    /// - Parameter beginsHand: whether the action dealt a new hand.
    mutating func record(
        _ action: Action, by seat: Seat, position: Position, beginsHand: Bool
    ) {
        entries.append(EntryCode.encode(action, by: seat))
        if let detail = EntryDetail(action) {
            details.append(detail)
            textBytes += detail.text.utf8.count
        }
        if beginsHand {
            drop(before: handStart)
            handStart = Checkpoint(
                position: PastPosition(position), entryCount: entries.count,
                detailCount: details.count)
        }
    }

    /// Whether the history exceeds its limits, so that `dropOlderHalf` must be called.
    var isTooLong: Bool {
        entries.count > Limits.entriesMax || textBytes > Limits.textBytesMax
    }

    /// Removes the older half. The newer half stays, so that a client with a short interruption
    /// still gets the events that it missed. A client that was away for longer gets the state
    /// instead.
    mutating func dropOlderHalf(_ identity: TableIdentity) {
        var kept = (entries: 0, details: 0, textBytes: 0)
        for entry in entries.reversed() {
            if EntryCode.hasDetail(entry) {
                kept.textBytes += details[details.count - 1 - kept.details].text.utf8.count
                guard kept.textBytes <= Limits.textBytesMax / 2 else { break }
                kept.details += 1
            }
            kept.entries += 1
            guard kept.entries < Limits.entriesMax / 2 else { break }
        }
        let older = TableHistory(
            base: base, version: baseVersion, entries: entries.dropLast(kept.entries),
            details: details.dropLast(kept.details))
        // After a failure the history stays too long, which `Table.brokenRule` reports.
        guard let (_, position) = older.replay(identity, each: { _ in }) else { return }
        drop(
            before: Checkpoint(
                position: PastPosition(position), entryCount: older.entries.count,
                detailCount: older.details.count))
    }

    private mutating func drop(before checkpoint: Checkpoint) {
        textBytes -= details.prefix(checkpoint.detailCount).reduce(0) { $0 + $1.text.utf8.count }
        baseVersion += UInt64(checkpoint.entryCount)
        start = checkpoint.position
        entries.removeFirst(checkpoint.entryCount)
        details.removeFirst(checkpoint.detailCount)
        if handStart.entryCount > checkpoint.entryCount {
            handStart.entryCount -= checkpoint.entryCount
            handStart.detailCount -= checkpoint.detailCount
        } else {
            handStart = Checkpoint(position: start, entryCount: 0, detailCount: 0)
        }
    }
}

/// A position at which a history begins, together with its bytes in a snapshot.
///
/// A snapshot is written for each move, but this position changes only once a hand. As a class it
/// also keeps `Table` small.
final class PastPosition: Sendable {
    let position: Position
    let encoded: [UInt8]
    let hasCompany: Bool

    init(_ position: Position) {
        var writer = WireWriter()
        if let company = position.company {
            position.encode(company, into: &writer)
        } else {
            position.encode(into: &writer)
        }
        self.position = position
        encoded = writer.bytes
        hasCompany = position.company != nil
    }
}
