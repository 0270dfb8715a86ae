public import Core

/// Counts of what players, matches and rooms did: since a node's start, or within a period.
public struct ActivityCounts: Equatable, Sendable {
    /// The raw values are positions in messages and files. Add new cases at the end.
    public enum Kind: Int, CaseIterable, Sendable {
        case matchesStarted, matchesCompleted, matchesAbandoned, matchesLost
        /// Rooms that continued on another server, and rooms that could not.
        case roomsMoved, roomsLost
        /// New WebSocket connections.
        case connections
        /// Players who asked for their seat back. A room that has ended counts as neither.
        case resumesDone, resumesFailed
        /// Messages from players, and errors that were sent to players.
        case messages, refused
        /// Connections that the player port refused, by reason.
        case turnedAwayConnectionLimit, turnedAwayAddressLimit, turnedAwayOrigin
        /// Browsers on their first visit of a day, and those among them that came back.
        case visitors, returnedWithinDay, returnedWithinWeek
        /// Moves and requests for a place that were served within a second, and the others.
        case answeredInTime, answersMissed
        /// Requests for a place and connections that ended because servers were full or missing.
        case serverErrors
        /// Players who gave up their seat with `leave`.
        case seatsLeft
        /// Rooms that continued from a disk, and those among them whose hand was dealt anew.
        case roomsRestored, roomsDealtAnew
        /// The length of `Outage`s. Each node counts it itself, so no report has it.
        case secondsDown
        /// Names that players have reported. Scalers do not store this count.
        case namesReported
    }

    /// The upper bounds of the buckets of `stays`, in seconds. They are part of the format.
    public static let stayBounds: [Double] = [10, 60, 300, 600, 1_200, 1_800, 3_600, 7_200]
    /// The largest count. Sums stop here, so that no report can cause an overflow.
    static let countMax = 1 << 53
    /// The length of a list in a message: more than there will be kinds or buckets.
    private static let listMax = 256

    private var counts = [Int](repeating: 0, count: Kind.allCases.count)
    /// The number of ended stays for each of `stayBounds`, and last the number of longer ones.
    public private(set) var stays = [Int](repeating: 0, count: stayBounds.count + 1)

    public init(_ counts: [Kind: Int] = [:], stays: [Int] = []) {
        for (kind, count) in counts { self[kind] = count }
        for (index, count) in zip(self.stays.indices, stays) {
            self.stays[index] = Self.limited(count)
        }
    }

    public subscript(kind: Kind) -> Int {
        get { counts[kind.rawValue] }
        set { counts[kind.rawValue] = Self.limited(newValue) }
    }

    public var matchesEnded: Int {
        self[.matchesCompleted] + self[.matchesAbandoned] + self[.matchesLost]
    }

    /// Moves and requests for a place.
    public var requests: Int { self[.answeredInTime] + self[.answersMissed] }

    /// The share of `requests` that were served within a second; nil if there was none.
    public var availability: Double? {
        requests > 0 ? Double(self[.answeredInTime]) / Double(requests) : nil
    }

    public var turnedAway: Int {
        self[.turnedAwayConnectionLimit] + self[.turnedAwayAddressLimit] + self[.turnedAwayOrigin]
    }

    /// The median length of a stay, interpolated within its bucket; nil if no stay has ended.
    public var medianStaySeconds: Double? {
        var rank = Double(stays.reduce(0, +)) / 2
        guard rank > 0 else { return nil }
        var lower = 0.0
        for (upper, count) in zip(Self.stayBounds, stays.map(Double.init)) {
            if count >= rank { return lower + (upper - lower) * rank / count }
            rank -= count
            lower = upper
        }
        return lower
    }

    public static func + (left: Self, right: Self) -> Self { left.combined(with: right, by: +) }
    public static func += (left: inout Self, right: Self) { left = left + right }
    /// No count of the result is negative.
    public static func - (left: Self, right: Self) -> Self { left.combined(with: right, by: -) }

    private func combined(with other: Self, by operation: (Int, Int) -> Int) -> Self {
        var result = self
        result.counts = zip(counts, other.counts).map { Self.limited(operation($0, $1)) }
        result.stays = zip(stays, other.stays).map { Self.limited(operation($0, $1)) }
        return result
    }

    private static func limited(_ count: Int) -> Int { min(max(count, 0), countMax) }

    /// Writes both lists without their trailing zeros.
    public func encode(to writer: inout WireWriter) {
        for list in [counts, stays] {
            let length = list.lastIndex { $0 > 0 }.map { $0 + 1 } ?? 0
            writer.count(length)
            for count in list.prefix(length) { writer.count(count) }
        }
    }

    /// Reads what `encode` wrote. Counts that a newer version added are skipped.
    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        try Self.read(into: &counts, from: &reader)
        try Self.read(into: &stays, from: &reader)
    }

    @_lifetime(reader: copy reader)
    private static func read(
        into list: inout [Int], from reader: inout WireReader
    ) throws(WireError) {
        for index in 0..<(try reader.count(max: listMax)) {
            let count = try reader.count(max: countMax)
            if index < list.count { list[index] = count }
        }
    }
}
