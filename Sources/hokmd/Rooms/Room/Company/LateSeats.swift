internal import Core
internal import Game
internal import Link
internal import PlayerProtocol

/// What a room stores about the seats that change hands during a match.
struct LateSeats {
    /// The latest person who came to each seat in this match, oldest first. An entry outlasts its
    /// person, and one for each seat means that no flood of visitors can push it out.
    private(set) var seated: [Latecomers.Seated] = []
    /// By seat: the key of the person who gave it up in this hand, and so knows its cards.
    private var formerKeys = [UInt64?](repeating: nil, count: Seat.all.count)
    /// Whether the room ever had something to tell about latecomers.
    var isInUse = false

    // The rest is not in the record.

    /// Set from a deal until the end of the change that caused it.
    var isDealFresh = false
    /// The latest `latecomers` message, and the sessions that have it.
    var announced: Latecomers?
    var informed: [SessionID] = []

    mutating func add(_ person: Latecomers.Seated) {
        seated.removeAll { $0.seat == person.seat }
        seated.append(person)
        isInUse = true
    }

    mutating func addFormerSeat(_ seat: Seat, of key: UInt64) { formerKeys[seat.index] = key }

    func hadSeatInThisHand(_ seat: Seat, _ key: UInt64) -> Bool { formerKeys[seat.index] == key }

    mutating func beginHand() {
        for index in formerKeys.indices { formerKeys[index] = nil }
        isDealFresh = true
    }

    mutating func beginMatch() { seated = [] }
}

// The end of the record, which servers of release 0.2.0 skip. Without it, every watcher in line
// waits for the next deal and takes any seat.
extension LateSeats {
    func encode(into writer: inout WireWriter, with watchers: Watchers) {
        guard isInUse || formerKeys.contains(where: { $0 != nil }) else { return }
        writer.flags([isInUse] + formerKeys.map { $0 != nil })
        for case let key? in formerKeys { writer.fixed(key) }
        writer.count(seated.count)
        for person in seated {
            writer.byte(person.seat.rawValue)
            writer.text(person.name)
            writer.count(person.hand)
            writer.flags([person.isAdmitted])
        }
        for watcher in watchers.all where watcher.request != nil {
            writer.count(watcher.wantedSeat?.index ?? Seat.all.count)
        }
    }

    init(from reader: inout WireReader, with watchers: inout Watchers) throws(WireError) {
        guard reader.remaining > 0 else { return }
        let flags = try reader.flags(count: 1 + Seat.all.count)
        for index in formerKeys.indices where flags[1 + index] {
            formerKeys[index] = try reader.fixed(UInt64.self)
        }
        for _ in 0..<(try reader.count(max: Seat.all.count)) {
            add(
                Latecomers.Seated(
                    seat: try Seat(from: &reader),
                    name: try reader.text(maxBytes: PlayerText.nameBytesMax),
                    hand: try reader.count(max: Int(Int32.max)),
                    isAdmitted: try reader.flags(count: 1)[0]))
        }
        isInUse = flags[0]
        for watcher in watchers.all where watcher.request != nil {
            watchers.prefer(Seat(try reader.count(max: Seat.all.count)), for: watcher.session)
        }
    }
}
