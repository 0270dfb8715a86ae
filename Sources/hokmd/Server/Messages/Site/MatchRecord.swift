internal import Core
package import Game
package import JSON
internal import PlayerProtocol

/// The field `record` of a result: the match's journal, with which its hands are played again.
///
/// It is base64url of: the version, the journal, the seeds of the hands that the
/// result does not list, the timeline if it has one, and a checksum of these and all other fields of the result. The checksum reveals
/// damage and edits. It has no key, so only the webhook's signature proves where a result is from.
package struct MatchRecord {
    package struct Fault: Error, Equatable, CustomStringConvertible {
        package let description: String
    }

    private struct Hand {
        let number: Int
        let hakem: Seat
        var replay: HandReplay
        var steps: [RecordedStep]
    }

    private struct Note: Encodable {
        let type: String
        let seat: Int?
        let at: String?
        /// The hand in progress, or 0 before the first, and the number of its moves so far.
        let hand: Int
        let moves: Int
    }

    private struct ClockNote: Encodable {
        let seat: Int
        let running: Bool
        let at: String
        /// What was left of the user's time bank.
        let leftMs: Int64
        let hand: Int
        let moves: Int
    }

    private let result: JSONValue
    private let room: RoomCode
    private let options: TableOptions
    private var hands: [Hand] = []
    private var notes: [Note] = []
    private var clocks: [ClockNote] = []

    private static let version: UInt8 = 1
    private static let checksumBytes = 8
    private static let malformed = Fault(description: "its record is malformed")
    /// A site's `ref` is the deepest part of a result.
    package static let depthMax = 32

    package var moveCount: Int { hands.reduce(0) { $0 + $1.steps.count - 1 } }

    // MARK: Writing

    /// The record without its checksum; nil if the journal can't be read.
    ///
    /// - Parameter listed: the numbers of the hands that the result lists with their seeds.
    package static func body(of journal: MatchJournal, listed: [Int], _ identity: TableIdentity)
        -> [UInt8]?
    {
        guard let items = try? journal.items() else { return nil }
        var writer = WireWriter()
        writer.byte(version)
        journal.encode(into: &writer)
        for case .deal(let hand, _) in items where !listed.contains(hand) {
            writer.raw(identity.secret.subkey(hand).bytes)
        }
        journal.timeline.encode(into: &writer)
        return writer.bytes
    }

    /// The value of `record` for a result.
    package static func text(_ body: [UInt8], in result: JSONValue) -> String {
        var writer = WireWriter()
        writer.bytes(body)
        digest(.object(result.members?.filter { $0.key != "record" } ?? []), into: &writer)
        var checksum = WireWriter()
        checksum.fixed(ShortHash.number(of: writer.bytes))
        return Base64URL.encode(body + checksum.bytes)
    }

    /// The body of a result's record; nil if it has none, or the checksum is wrong.
    package static func body(in result: JSONValue) -> [UInt8]? {
        guard let stated = result["record"]?.string,
            let bytes = Base64URL.decode(stated, count: stated.utf8.count * 3 / 4)
        else { return nil }
        let body = Array(bytes.dropLast(checksumBytes))
        return text(body, in: result) == stated ? body : nil
    }

    package static func isSame(_ one: JSONValue, _ other: JSONValue) -> Bool {
        var writers = (WireWriter(), WireWriter())
        digest(one, into: &writers.0)
        digest(other, into: &writers.1)
        return writers.0.bytes == writers.1.bytes
    }

    /// A site's JSON library may sort the keys, write numbers in another form, or `{}` as `[]`.
    private static func digest(_ value: JSONValue, into writer: inout WireWriter) {
        let members = value.members?.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
        if let parts = members?.flatMap({ [.string($0.key), $0.value] }) ?? value.array {
            writer.byte(members?.isEmpty == false ? 0 : 1)
            writer.count(parts.count)
            for part in parts { digest(part, into: &writer) }
        } else if let number = value.double {
            writer.byte(2)
            writer.fixed((number + 0).bitPattern)
        } else if let text = value.string {
            writer.byte(3)
            writer.text(text)
        } else {
            writer.byte(value.bool.map { $0 ? 4 : 5 } ?? 6)
        }
    }

    // MARK: Reading

    /// Plays the match again, and compares that with the result.
    ///
    /// - Returns: nil if the result has no record.
    package init?(of result: JSONValue) throws(Fault) {
        guard result["record"]?.isNull == false else { return nil }
        guard let body = Self.body(in: result),
            let room = result["room"]?.string.flatMap({ RoomCode($0) })
        else {
            throw Fault(
                description: "it was changed or damaged: the checksum of its record is wrong")
        }
        guard body.first == Self.version else {
            throw Fault(description: "a newer release wrote its record")
        }
        var reader = WireReader(body.span.bytes)
        let options: TableOptions
        let items: [MatchJournal.Item]
        var rest: ArraySlice<UInt8>
        do throws(WireError) {
            try reader.skip(1)
            let journal = try MatchJournal(from: &reader)
            options = journal.options
            items = try journal.items()
            rest = try reader.take(reader.remaining)[...]
        } catch { throw Self.malformed }
        self.result = result
        self.room = room
        self.options = options
        try play(items, seeds: &rest)
        try compareWithResult()
        do { try addTimes(Array(rest)) } catch { throw Self.malformed }
    }

    private var variant: Variant { Variant(options.houseRules) }
    private var score: TeamCounts {
        hands.compactMap(\.replay.result).last?.score ?? variant.emptyCounts
    }

    private mutating func play(_ items: [MatchJournal.Item], seeds: inout ArraySlice<UInt8>)
        throws(Fault)
    {
        var makers = Seat.all.map { _ in MatchJournal.Maker.player }
        for item in items {
            let hand = hands.last?.number ?? 0
            let moves = hands.last.map { $0.steps.count - 1 } ?? 0
            switch item {
            case .deal(let number, let hakem): try deal(number, to: hakem, seeds: &seeds)
            case .move(let move):
                guard !hands.isEmpty, let (seat, events) = hands[hands.count - 1].replay.make(move)
                else {
                    throw Fault(description: "hand \(hand): move \(moves + 1) breaks the rules")
                }
                hands[hands.count - 1].steps.append(RecordedStep(events, by: makers[seat.index]))
            case .maker(let seat, let maker): makers[seat.index] = maker
            case .note(let seat, let note, let time):
                let time = RFC3339.text(seconds: time)
                notes.append(
                    Note(type: note.rawValue, seat: seat.index, at: time, hand: hand, moves: moves))
            case .overflow:
                notes.append(Note(type: "omitted", seat: nil, at: nil, hand: hand, moves: moves))
            }
        }
    }

    private mutating func deal(_ number: Int, to hakem: Seat, seeds: inout ArraySlice<UInt8>)
        throws(Fault)
    {
        var bytes = result["hands"]?.array?.first { $0["hand"]?.int == number }?["seed"]?.string
            .flatMap { Hex.decode($0) }
        if bytes == nil {
            bytes = Array(seeds.prefix(Seed.byteCount))
            seeds = seeds.dropFirst(Seed.byteCount)
        }
        // A hand without a result was dealt anew, to the same hakem.
        let due = hands.last.map { last in
            last.replay.result.map { variant.nextHakem(after: last.hakem, winner: $0.winner) }
                ?? last.hakem
        }
        guard let seed = bytes.flatMap(Seed.init(bytes:)), variant.seats.contains(hakem),
            due == nil || hakem == due,
            (hands.last?.number ?? 0) < number, score.highest < options.target
        else { throw Fault(description: "hand \(number): its deal does not follow from the match") }
        let replay = HandReplay(
            number: number, hakem: hakem, seed: seed, room: room, options: options, score: score)
        hands.append(
            Hand(
                number: number, hakem: hakem, replay: replay,
                steps: [RecordedStep(replay.opening, by: nil)]))
    }

    /// - Parameter bytes: the timeline; empty in a record of release 0.5.0 or earlier.
    private mutating func addTimes(_ bytes: [UInt8]) throws(WireError) {
        guard !bytes.isEmpty else { return }
        var reader = WireReader(bytes.span.bytes)
        let items = try MatchTimeline(from: &reader).items()
        let all = hands.indices.flatMap { hand in
            hands[hand].steps.indices.dropFirst().map { (hand: hand, step: $0) }
        }
        var moves = all.suffix(items.count { $0.item == .move })
        for (item, time) in items {
            let at = RFC3339.text(seconds: time)
            switch item {
            case .move:
                guard let move = moves.popFirst() else { throw .badValue }
                hands[move.hand].steps[move.step].time = at
            case .clock(let seat, let isRunning, let left):
                guard let last = hands.indices.last else { throw .badValue }
                let next = moves.first ?? (last, hands[last].steps.count)
                clocks.append(
                    ClockNote(
                        seat: seat.index, running: isRunning, at: at,
                        leftMs: left.wholeMilliseconds, hand: hands[next.hand].number,
                        moves: next.step - 1))
            }
        }
    }

    private func compareWithResult() throws(Fault) {
        let played: [[JSONValue?]] = hands.compactMap { hand in
            hand.replay.result.map {
                [hand.number, hand.hakem.index, $0.winner.index, $0.points].map { .int(Int64($0)) }
            }
        }
        let stated = result["hands"]?.array?.map {
            [$0["hand"], $0["hakem"], $0["winner"], $0["points"]]
        }
        guard played == stated,
            (score.highest >= options.target) == (result["reason"] == "completed")
        else {
            throw Fault(description: "its hands do not follow from its moves")
        }
    }

    /// The record as a replay file, which the page opens. Its header has the result, when players left and
    /// returned, when their clocks ran, and the hands that were not finished.
    ///
    /// - Parameter text: the result as it is stored.
    package func file(result text: [UInt8]) -> [UInt8] {
        let names =
            result["seats"]?.array?.map { $0["bot"] == true ? nil : $0["name"]?.string ?? "?" }
            ?? []
        func write(finished: Bool, to writer: inout JSONWriter) {
            for hand in hands where (hand.replay.result != nil) == finished {
                writer.raw(
                    ServerMessage.replay(
                        room: room, hand: hand.number, options: options, names: names,
                        steps: hand.steps))
            }
        }
        var writer = JSONWriter(reserving: 64 << 10)
        writer.beginArray()
        writer.beginObject()
        writer.member("type", encoding: "hokm_replay")
        writer.member("version", encoding: 1)
        writer.key("result")
        writer.raw(text)
        writer.member("presence", encoding: notes)
        // `hokmd verify` compares a file with this text, also one of release 0.5.0.
        if !clocks.isEmpty { writer.member("clocks", encoding: clocks) }
        writer.key("unfinished")
        writer.beginArray()
        write(finished: false, to: &writer)
        writer.endArray()
        writer.endObject()
        write(finished: true, to: &writer)
        writer.endArray()
        return writer.bytes
    }
}
