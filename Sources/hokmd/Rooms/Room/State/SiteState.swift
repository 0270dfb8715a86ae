internal import Core
internal import Game
internal import Ledger
internal import PlayerProtocol

/// What a room stores for a game site: its signed users, its order, and its results until the
/// ledgers have them. Most rooms without a site have none of this.
struct SiteState {
    /// How the players came together, unless they chose the table themselves. No other player gets
    /// a seat then.
    enum Origin: Equatable {
        case order(PlacedOrder)
        case matchmaker(pool: String)
    }

    /// The time until an ordered match starts without some users, or ends early.
    struct Countdown: Equatable {
        enum Kind: UInt8 { case join, forfeit, abandon }

        let kind: Kind
        var end: Milliseconds
    }

    var origin: Origin?
    /// The signed users by their keys.
    var users: [(key: UInt64, id: String)] = []
    /// The match that has no result yet, if the site gets one.
    var sheet: MatchSheet?
    var countdown: Countdown?
    /// In the order in which they go to the ledgers, each with the first revision that has it.
    var unstored: [(event: SiteEvent, revision: UInt64)] = []
    /// Set if the room ends as soon as nothing is `unstored`.
    var closing: MatchEnding.Reason?

    /// Reports of players are dropped beyond this many events.
    static let unstoredMax = 8

    var placed: PlacedOrder? { if case .order(let placed) = origin { placed } else { nil } }
    var pool: String? { if case .matchmaker(let pool) = origin { pool } else { nil } }

    /// The first revision that players may not see, because the ledgers lack its order or result.
    var heldRevision: UInt64? { unstored.first { $0.event.holdsPlayers }?.revision }

    func user(_ key: UInt64) -> String? { users.first { $0.key == key }?.id }
}

/// An order with what the cluster has added when it accepted it.
struct PlacedOrder: Equatable {
    let id: String
    let order: MatchOrder
    /// The instance number of the room that was opened for it.
    let instance: UInt64
    /// Seconds since 1970.
    let time: UInt64
    /// The view in which that happened.
    let lineage: UInt64
    let view: UInt64
}

/// Something that a room has to put into the ledgers. Times are seconds since 1970.
enum SiteEvent: Equatable {
    case ordered
    case started(MatchSheet, time: UInt64)
    case ended(MatchSheet, MatchEnding)
    /// - Parameter revision: distinguishes it from the room's other reports.
    case reported(MatchSheet.Person, revision: UInt64, time: UInt64)

    var holdsPlayers: Bool {
        switch self {
        case .ordered, .ended: true
        case .started, .reported: false
        }
    }
}

/// Who plays a match and how its hands ended. With the table's secret it gives the whole result.
struct MatchSheet: Equatable {
    struct Person: Equatable, Encodable {
        var user: String?
        /// Nil for a user who never came.
        var name: String?
    }

    struct Place: Equatable {
        /// The player at the start of the match; nil for a bot.
        var person: Person?
        /// The latest other player who took the seat.
        var replacedBy: Person?
        var botMoves = 0
        /// Whether `person` was missing at the end.
        var isAbsent = false
    }

    struct HandScore: Equatable {
        let number: Int
        let hakem: Seat
        let winner: Team
        let kot: Kot
        let points: Int
    }

    /// The number of the match at its table.
    let match: Int
    var places: [Place]
    var hands: [HandScore] = []

    /// Records that a player has taken a seat.
    mutating func seat(_ person: Person, on seat: Seat) {
        let user = places[seat.index].person?.user
        guard let user, person.user?.utf8.elementsEqual(user.utf8) == true else {
            return places[seat.index].replacedBy = person
        }
        (places[seat.index].person, places[seat.index].replacedBy) = (person, nil)
    }

    /// - Parameter hakem: the hakem before these events.
    mutating func record(_ events: [Event], hakem: Seat?) {
        for case .hand(let hand) in events {
            guard let hakem else { continue }
            hands.append(
                HandScore(
                    number: hand.hand, hakem: hakem, winner: hand.winner, kot: hand.kot,
                    points: hand.points))
        }
    }
}

struct MatchEnding: Equatable {
    /// The order of the cases is part of the room's record.
    enum Reason: String, CaseIterable {
        case completed, forfeit
        case noShow = "no_show"
        case abandoned, cancelled, lost, conceded
    }

    let reason: Reason
    let winner: Team?
    /// One number for each team.
    let score: [Int]
    /// Seconds since 1970. For a lost match it is that of the order, so that all servers agree.
    let time: UInt64
}

extension RoomState {
    /// No client can send a key with this bit.
    private static let userBit: UInt64 = 1 << 63

    /// The number by which this room recognises a signed user.
    func key(ofUser id: String) -> UInt64 {
        var writer = WireWriter()
        writer.fixed(instance)
        writer.text(id)
        return ShortHash.number(of: writer.bytes) | Self.userBit
    }

    func isUser(_ key: UInt64) -> Bool { site?.user(key) != nil }

    /// The seat that a signed user has; nil for any other key.
    func seat(ofUser key: UInt64) -> Seat? {
        isUser(key) ? players.seats { $0.key == key }.first : nil
    }

    /// Whether the room keeps a seat for this user, who is then let in whatever the server's load.
    func expects(_ user: SignedUser?) -> Bool {
        guard let key = user.map({ key(ofUser: $0.id) }) else { return false }
        return seat(ofUser: key) != nil || Orders.seat(of: key, in: self) != nil
    }

    /// Remembers a signed user who arrives, and forgets those who have gone.
    mutating func register(user id: String) -> UInt64 {
        let key = key(ofUser: id)
        let present =
            Seat.all.compactMap { players[$0]?.key } + players.lapsed.map(\.player.key)
            + spectators.all.map(\.key)
        var site = site.take() ?? SiteState()
        site.users.removeAll { $0.key == key || !present.contains($0.key) }
        site.users.append((key, id))
        self.site = site
        return key
    }

    func person(on seat: Seat) -> MatchSheet.Person? {
        players[seat].map {
            MatchSheet.Person(user: site?.user($0.key), name: position.seats[seat.index]?.name)
        }
    }
}
