package import Core

/// When the moves of a match were made, and when its users' clocks started and stopped.
///
/// It may lack the beginning of the match: release 0.5.0 did not store it, and it starts again when it is full.
/// So a reader matches its moves with the journal's moves, starting from the end.
package struct MatchTimeline: Equatable, Sendable {
    package enum Item: Equatable, Sendable {
        case move
        case clock(Seat, isRunning: Bool, left: Duration)
    }

    /// Each item has the seconds since the one before, doubled, plus 1 for a clock.
    private var bytes: [UInt8] = []
    /// The time of the last item, in seconds since 1970.
    private var latest: UInt64 = 0

    /// A move takes one byte, and the longest match has 3,800.
    private static let bytesMax = 8 << 10
    private static let itemBytesMax = 24
    /// Up to the year 9000.
    private static let secondsMax = 222_000_000_000

    package init() {}

    package var isEmpty: Bool { bytes.isEmpty }

    /// - Parameter time: seconds since 1970.
    package mutating func add(_ item: Item, time: UInt64) {
        if bytes.count > Self.bytesMax - Self.itemBytesMax { self = MatchTimeline() }
        let gap = time - min(time, latest)
        latest += gap
        // Most moves need no writer, which would allocate.
        if item == .move, gap < 64 { return bytes.append(UInt8(2 * gap)) }
        var writer = WireWriter()
        writer.varint(2 * gap + (item == .move ? 0 : 1))
        if case .clock(let seat, let isRunning, let left) = item {
            writer.byte(seat.rawValue + (isRunning ? 4 : 0))
            writer.count(Int(left.wholeMilliseconds))
        }
        bytes += writer.bytes
    }

    package func items() throws(WireError) -> [(item: Item, time: UInt64)] {
        var reader = WireReader(bytes.span.bytes)
        var items: [(item: Item, time: UInt64)] = []
        var time = 0
        while reader.remaining > 0 {
            let head = try reader.count(max: 2 * (Self.secondsMax - time) + 1)
            time += head / 2
            var item = Item.move
            if !head.isMultiple(of: 2) {
                let code = try reader.byte()
                let left = Duration.milliseconds(try reader.count(max: Int(Int32.max)))
                item = .clock(Seat(wrapping: code), isRunning: code >= 4, left: left)
            }
            items.append((item, UInt64(time)))
        }
        return items
    }

    package func encode(into writer: inout WireWriter) {
        writer.varint(latest)
        writer.bytes(bytes)
    }

    package init(from reader: inout WireReader) throws(WireError) {
        latest = try reader.varint()
        bytes = try reader.bytes(max: Self.bytesMax)
    }
}
