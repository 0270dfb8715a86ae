package import Core

/// What happened in a match, for the record that settles a dispute: each move with who made it, and when
/// players left and returned.
///
/// Most moves take one byte. Bytes are only appended, so they add little to a compressed copy of the room.
package struct MatchJournal: Equatable, Sendable {
    /// Who chose a move. The order of the cases is part of the format.
    package enum Maker: String, CaseIterable, Sendable {
        case player
        /// The room, because the player's time had run out.
        case timeout
        /// A bot, on its own seat or as a stand-in.
        case bot
        /// The room, for tricks that a player has claimed.
        case claim
    }

    /// What a player did besides moving. The order of the cases is part of the format.
    package enum Note: String, CaseIterable, Sendable {
        case joined, left, offline, online, conceded
    }

    package enum Item: Equatable, Sendable {
        case deal(hand: Int, hakem: Seat)
        case move(Action)
        /// The seat's moves have this maker from now on. The first one is `player`.
        case maker(Seat, Maker)
        /// - Parameter time: seconds since 1970.
        case note(Seat, Note, time: UInt64)
        /// Later changes of connections are missing.
        case overflow
    }

    /// The first byte of an item that is no move. A seat is added to it, and four for each case.
    private enum Code {
        static let deal: UInt8 = 64
        static let maker: UInt8 = 68
        static let note: UInt8 = 96
        static let overflow: UInt8 = 160
    }

    /// The table may have other ones before the match's result is stored.
    package let options: TableOptions
    /// Seconds since 1970.
    private let start: UInt64
    /// `encode(into:)` leaves it out, since journals that release 0.5.0 stored lack it.
    package var timeline = MatchTimeline()
    private var bytes: [UInt8] = []
    /// The latest maker of each seat, in two bits.
    private var makers: UInt8 = 0
    private var noteCount = 0

    /// A client that reconnects in a loop must not make the record large.
    private static let notesMax = 500
    /// All hand numbers of a table with a new maker for each move, and all notes.
    private static let bytesMax = 24 << 10

    package init(_ options: TableOptions, start: UInt64) {
        self.options = options
        self.start = start
    }

    /// Records an action that the table has accepted.
    package mutating func record(
        _ action: Action, by seat: Seat, _ maker: Maker, events: [Event], time: UInt64
    ) {
        switch action {
        case .trump, .play, .house:
            let index = Maker.allCases.firstIndex(of: maker) ?? 0
            let shift = 2 * seat.rawValue
            if makers >> shift & 3 != index {
                makers = makers & ~(3 << shift) | UInt8(index) << shift
                bytes.append(Code.maker + 4 * UInt8(index) + seat.rawValue)
            }
            bytes.append(EntryCode.encode(action, by: seat))
            timeline.add(.move, time: time)
        case .presence(let isOnline): note(isOnline ? .online : .offline, seat, time: time)
        case .leave: note(.left, seat, time: time)
        case .sit, .change(.seat): note(.joined, seat, time: time)
        case .sitBot, .start, .say, .emote, .change: break
        }
        for case .deal(let hand, _) in events {
            for case .hakem(let hakem, _) in events { recordDeal(of: hand, to: hakem) }
        }
    }

    package mutating func recordDeal(of hand: Int, to hakem: Seat) {
        append(Code.deal + hakem.rawValue, UInt64(hand))
    }

    /// - Parameter time: seconds since 1970.
    package mutating func note(_ note: Note, _ seat: Seat, time: UInt64) {
        if note != .conceded {
            if noteCount == Self.notesMax { bytes.append(Code.overflow) }
            noteCount = min(noteCount, Self.notesMax) + 1
            guard noteCount <= Self.notesMax else { return }
        }
        let index = UInt8(Note.allCases.firstIndex(of: note) ?? 0)
        append(Code.note + 4 * index + seat.rawValue, time - min(time, start))
    }

    private mutating func append(_ code: UInt8, _ number: UInt64) {
        var writer = WireWriter()
        writer.byte(code)
        writer.varint(number)
        bytes += writer.bytes
    }

    package func items() throws(WireError) -> [Item] {
        var reader = WireReader(bytes.span.bytes)
        var items = [Item]()
        while reader.remaining > 0 {
            let code = try reader.byte()
            let seat = Seat(wrapping: code)
            switch code {
            case Code.deal..<Code.maker:
                items.append(.deal(hand: try reader.count(max: Int(Int32.max)), hakem: seat))
            case Code.maker..<Code.maker + 4 * UInt8(Maker.allCases.count):
                items.append(.maker(seat, Maker.allCases[Int(code - Code.maker) / 4]))
            case Code.note..<Code.note + 4 * UInt8(Note.allCases.count):
                let time = start + UInt64(try reader.count(max: Int(UInt32.max)))
                items.append(.note(seat, Note.allCases[Int(code - Code.note) / 4], time: time))
            case Code.overflow: items.append(.overflow)
            default:
                guard let move = EntryCode.move(code) else { throw .badValue }
                items.append(.move(move))
            }
        }
        return items
    }

    package func encode(into writer: inout WireWriter) {
        options.encodeWhole(into: &writer)
        writer.varint(start)
        writer.byte(makers)
        writer.count(noteCount)
        writer.bytes(bytes)
    }

    package init(from reader: inout WireReader) throws(WireError) {
        options = try TableOptions(whole: &reader)
        // Up to the year 9000, which leaves room for the times of the notes.
        start = UInt64(try reader.count(max: 222_000_000_000))
        makers = try reader.byte()
        noteCount = try reader.count(max: Self.notesMax + 1)
        bytes = try reader.bytes(max: Self.bytesMax)
    }
}
