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
    /// The texts of those entries that have one, in order.
    public private(set) var texts: [String] = []

    /// The start of the current hand. `base` moves there when the next hand starts.
    private var handStart: Checkpoint
    private var textBytes = 0

    /// A moment in this history: the position, and the number of entries and texts before it.
    private struct Checkpoint {
        var position: PastPosition
        var entryCount: Int
        var textCount: Int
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
        handStart = Checkpoint(position: start, entryCount: 0, textCount: 0)
    }

    /// A history from a snapshot. The caller must replay it before any other use: that checks the
    /// entries and finds the start of the current hand.
    init(base: Position, version: UInt64, entries: [Entry], texts: [String]) {
        self.init(base: base, version: version)
        self.entries = entries
        self.texts = texts
    }

    public var version: UInt64 { baseVersion + UInt64(entries.count) }

    /// Appends the action that led to `position`.
    ///
    /// - Parameter beginsHand: whether the action dealt a new hand.
    mutating func record(
        _ action: Action, by seat: Seat, position: Position, beginsHand: Bool
    ) {
        let (entry, text) = EntryCode.encode(action, by: seat)
        entries.append(entry)
        if let text {
            texts.append(text)
            textBytes += text.utf8.count
        }
        if beginsHand {
            drop(before: handStart)
            handStart = Checkpoint(
                position: PastPosition(position), entryCount: entries.count, textCount: texts.count)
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
        var kept = (entries: 0, texts: 0, textBytes: 0)
        for entry in entries.reversed() {
            if EntryCode.hasText(entry) {
                kept.textBytes += texts[texts.count - 1 - kept.texts].utf8.count
                guard kept.textBytes <= Limits.textBytesMax / 2 else { break }
                kept.texts += 1
            }
            kept.entries += 1
            guard kept.entries < Limits.entriesMax / 2 else { break }
        }
        let older = TableHistory(
            base: base, version: baseVersion, entries: entries.dropLast(kept.entries),
            texts: texts.dropLast(kept.texts))
        guard let (_, position) = older.replay(identity, each: { _ in }) else {
            preconditionFailure("the history holds an action that the table refuses")
        }
        drop(
            before: Checkpoint(
                position: PastPosition(position), entryCount: older.entries.count,
                textCount: older.texts.count))
    }

    private mutating func drop(before checkpoint: Checkpoint) {
        textBytes -= texts.prefix(checkpoint.textCount).reduce(0) { $0 + $1.utf8.count }
        baseVersion += UInt64(checkpoint.entryCount)
        start = checkpoint.position
        entries.removeFirst(checkpoint.entryCount)
        texts.removeFirst(checkpoint.textCount)
        if handStart.entryCount > checkpoint.entryCount {
            handStart.entryCount -= checkpoint.entryCount
            handStart.textCount -= checkpoint.textCount
        } else {
            handStart = Checkpoint(position: start, entryCount: 0, textCount: 0)
        }
    }
}
