internal import Core
internal import Game
internal import Link
internal import PlayerProtocol

/// The watchers of level 2 in a room, and their line for a seat.
///
/// They send inputs, so they are part of the room's record. A watcher whose gateway was lost stays
/// here until its place is needed: it may rejoin and resend inputs.
struct Watchers {
    struct Watcher {
        var inputs: SeatSession
        let key: UInt64
        /// The guest that this session was until another watcher took its seat.
        var formerGuest: Guest.Number?
        /// Set while the watcher is in line.
        var request: (name: String, picture: UInt8)?
        /// The seat that the watcher in line gets if it is still open.
        var wantedSeat: Seat?

        var session: SessionID { inputs.session }

        /// Names the watcher to the host. It follows from the session and does not reveal it.
        var ticket: Int {
            var hash = SplitMix64(seed: session.rawValue)
            return Int(hash.next() % UInt64(Latecomers.ticketRange.count))
        }
    }

    /// Those in line are in the order of the line.
    private(set) var all: [Watcher] = []

    /// Enough for two more tables. Each has a name in the room's record.
    static let lineMax = 8

    subscript(session: SessionID) -> Watcher? { all.first { $0.session == session } }

    mutating func add(_ watcher: Watcher, connected members: [RoomMember]) {
        guard self[watcher.session] == nil else { return }
        if all.count >= RoomSettings.spectatorsMax {
            all.remove(at: all.firstIndex { !members.has($0.session) } ?? 0)
        }
        all.append(watcher)
    }

    @discardableResult
    mutating func remove(_ session: SessionID) -> Watcher? {
        all.firstIndex { $0.session == session }.map { all.remove(at: $0) }
    }

    mutating func record(_ index: UInt64, isRefused: Bool, of session: SessionID) {
        guard let place = all.firstIndex(where: { $0.session == session }) else { return }
        all[place].inputs.record(index, isRefused: isRefused)
    }

    mutating func prefer(_ seat: Seat?, for session: SessionID) {
        guard let place = all.firstIndex(where: { $0.session == session }) else { return }
        all[place].wantedSeat = seat
    }

    /// The connected watchers in line, the first one first.
    func line(connected members: [RoomMember]) -> [Watcher] {
        all.filter { $0.request != nil && members.has($0.session) }
    }

    /// Puts a watcher at the end of the line, unless it is in line.
    ///
    /// - Returns: false if the line is full.
    mutating func enqueue(
        _ session: SessionID, name: String, picture: UInt8, connected members: [RoomMember]
    ) -> Bool {
        guard var watcher = self[session], watcher.request == nil else { return true }
        if all.count(where: { $0.request != nil }) >= Self.lineMax {
            let lost = all.firstIndex { $0.request != nil && !members.has($0.session) }
            guard let lost else { return false }
            all[lost].request = nil
        }
        watcher.request = (name, picture)
        remove(session)
        all.append(watcher)
        return true
    }
}

extension [RoomMember] {
    func has(_ session: SessionID) -> Bool { contains { $0.session == session } }
}
