internal import Core
internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// The spectators who can ask for a seat, their line, and the latecomers who got one in this match.
///
/// They send inputs, so they are part of the room's record. A spectator whose gateway was lost
/// stays here until the space is needed: the session may rejoin and resend inputs.
struct Spectators {
    struct Spectator {
        var inputs: InputLog
        let key: UInt64
        /// Set by `People` after each arrival. The list of spectators needs it after each move.
        var person: UInt64 = 0
        /// The ID of a signed user, which `SiteState` forgets when the spectator has gone.
        var user: String?
        /// The player that this session was until a latecomer took the seat.
        var formerPlayer: PlayerNumber?
        /// Set while the spectator is in line.
        var request: SeatRequest?
        var appearance: (name: String, picture: UInt8)?

        /// How the table sees the spectator; nil without a name.
        var shown: (name: String, picture: UInt8)? {
            request.map { (name: $0.name, picture: $0.picture) } ?? appearance
        }

        var entry: SpectatorList.Entry? {
            shown.map { .init(ticket: ticket, person: person, name: $0.name, picture: $0.picture) }
        }

        var session: SessionID { inputs.session }

        /// Names the spectator to the host. It follows from the session and does not reveal it.
        var ticket: Int {
            var hash = SplitMix64(seed: session.rawValue)
            return Int(hash.next() % UInt64(Latecomers.ticketRange.count))
        }
    }

    struct SeatRequest {
        let name: String
        let picture: UInt8
        /// The seat that the spectator gets if it is still open.
        var seat: Seat?
    }

    /// Those in line are in the order of the line.
    private(set) var all: [Spectator]
    /// The latest latecomer of each seat in this match, oldest first. An entry outlasts its player,
    /// and one for each seat means that no flood of visitors can push it out.
    private(set) var latecomers: [Latecomers.Seated]
    /// Whether the room ever had a line. Until then, clients get no `latecomers` message.
    private(set) var hadLine: Bool
    /// Whether the room ever had a spectator. Until then, clients get no `spectators` message.
    var wasWatched = false
    /// The latest spectators with a name who have gone, so that players can still report them. No record has
    /// these, nor the keys in `reported`.
    private var departed: [Spectator] = []
    private var reported: [UInt64] = []

    /// Enough for two more tables. Each has a name in the room's record.
    static let lineMax = 8
    /// As many as a page shows of the spectators who come and go.
    private static let rememberedMax = 16

    init(all: [Spectator] = [], latecomers: [Latecomers.Seated] = [], hadLine: Bool = false) {
        self.all = all
        self.latecomers = latecomers
        self.hadLine = hadLine
    }

    subscript(session: SessionID) -> Spectator? { all.first { $0.session == session } }

    mutating func add(_ spectator: Spectator, _ audience: borrowing Audience) {
        guard self[spectator.session] == nil else { return }
        if all.count >= RoomSettings.spectatorsMax {
            all.remove(at: all.firstIndex { !audience.has($0.session) } ?? 0)
        }
        all.append(spectator)
        wasWatched = true
    }

    mutating func replace(_ former: SessionID, by session: SessionID) {
        guard self[session] == nil, let place = all.firstIndex(where: { $0.session == former })
        else { return }
        all[place].inputs = InputLog(session: session)
    }

    mutating func show(_ session: SessionID, as appearance: (name: String, picture: UInt8)) {
        guard let place = all.firstIndex(where: { $0.session == session }) else { return }
        all[place].appearance = appearance
    }

    @discardableResult
    mutating func remove(_ session: SessionID) -> Spectator? {
        guard let place = all.firstIndex(where: { $0.session == session }) else { return nil }
        if all[place].shown != nil {
            departed = departed.suffix(Self.rememberedMax - 1) + [all[place]]
        }
        return all.remove(at: place)
    }

    /// The spectators who have gone, and then the present ones.
    var known: [Spectator] { departed + all }

    mutating func identify(by site: SiteState?) {
        for index in all.indices { all[index].user = site?.user(all[index].key) }
    }

    mutating func setNumbers(_ numbers: [UInt64]) {
        for (index, number) in numbers.enumerated() { all[index].person = number }
    }

    /// Forgets a person who has gone, and renames the person among the latecomers.
    mutating func forget(_ key: UInt64, named names: [String?], as name: String) {
        departed.removeAll { $0.key == key }
        latecomers = latecomers.map {
            names.contains($0.name)
                ? .init(seat: $0.seat, name: name, hand: $0.hand, isAdmitted: $0.isAdmitted) : $0
        }
    }

    /// - Returns: false if the person was reported before.
    mutating func report(_ key: UInt64) -> Bool {
        guard !reported.contains(key) else { return false }
        reported = reported.suffix(Self.rememberedMax - 1) + [key]
        return true
    }

    mutating func record(_ index: UInt64, isRefused: Bool, of session: SessionID) {
        guard let place = all.firstIndex(where: { $0.session == session }) else { return }
        all[place].inputs.record(index, isRefused: isRefused)
    }

    /// The connected spectators in line, the first one first.
    func line(_ audience: borrowing Audience) -> [Spectator] {
        all.filter { $0.request != nil && audience.has($0.session) }
    }

    /// Puts a spectator at the end of the line. One who is in line changes only the wanted seat.
    ///
    /// - Returns: false if the line is full.
    mutating func enqueue(
        _ session: SessionID, _ request: SeatRequest, _ audience: borrowing Audience
    ) -> Bool {
        guard let place = all.firstIndex(where: { $0.session == session }) else { return false }
        if all[place].request != nil {
            all[place].request?.seat = request.seat
        } else {
            if all.count(where: { $0.request != nil }) >= Self.lineMax {
                let lost = all.firstIndex { $0.request != nil && !audience.has($0.session) }
                guard let lost else { return false }
                all[lost].request = nil
            }
            all[place].request = request
            all.append(all.remove(at: place))
        }
        hadLine = true
        return true
    }

    mutating func add(_ latecomer: Latecomers.Seated) {
        latecomers.removeAll { $0.seat == latecomer.seat }
        latecomers.append(latecomer)
        hadLine = true
    }

    mutating func beginMatch() { latecomers = [] }
}
