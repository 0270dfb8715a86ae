internal import Core
internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// What a room stores for a game site: its signed users, its order, and its results until the
/// store has them. Most rooms without a site have none of this.
struct SiteState {
    /// How the players came together, unless they chose the table themselves. No other player gets
    /// a seat then.
    enum Origin: Equatable {
        case order(PlacedOrder)
        case matchmaker(pool: String)
    }

    struct User {
        let key: UInt64
        let id: String
        /// The issue time (`iat`) of the token with which the user last entered.
        var issuedAt: UInt64?
        var traits = UserTraits()
        let digest: UInt64

        init(_ id: String, issuedAt: UInt64? = nil, in room: borrowing RoomState) {
            key = room.key(ofUser: id)
            self.id = id
            self.issuedAt = issuedAt
            digest = Revocations.digest(of: id)
        }

        func isRefused(by revocations: Revocations) -> Bool {
            revocations.refuses(digest, issuedAt: issuedAt)
        }

        func isNewlyMuted(by revocations: Revocations) -> Bool {
            !traits.isMuted && revocations.mutes(id, issuedAt: issuedAt)
        }
    }

    /// What a user has paid for a seat of a pool's match.
    struct Entry {
        let seat: Seat
        let user: String
        let id: String
        /// The `iat` of the token with the entry. No record has it, since only the table's first commit needs it.
        var issuedAt: UInt64?
        /// The session that the matchmaker has sent. No record has it either.
        var session: SessionID?
    }

    /// How the match with a stake has ended, for the users who return later.
    struct Outcome {
        let reason: MatchEnding.Reason
        let winner: Team?
        let score: [Int]
        let userSeats: [Seat]
    }

    var origin: Origin?
    var poolSettings = PoolSettings()
    var attendance = Attendance()
    var users: [User] = []
    var entries: [Entry] = []
    /// When the entries went to the store. No record has it, so the next owner counts the commit as late.
    var entriesSentAt: Instant?
    /// See `Orders.rejoined`. No record has it, since all sessions rejoin the next owner.
    var dealHeldUntil: Instant?
    var outcome: Outcome?
    var shares = TimeShares()
    /// A number for each pair of a reporter and a reported player.
    var reports: [UInt64] = []
    /// The match that has no result yet, if the site gets one.
    var sheet: MatchSheet?
    /// The time until an ordered match starts without some users, and then until it is abandoned.
    var clock = ChessClock()
    /// In the order in which they go to the store, each with the first revision that has it.
    var unstored: [(event: SiteEvent, revision: UInt64)] = []
    /// Set if no game follows in this room. It then only tells its users of the `outcome`.
    var closing: MatchEnding.Reason?
    /// The revision from which the latest erased user is gone. No record has it.
    var erasedIn: UInt64 = 0

    /// Reports of players are dropped beyond this many events.
    static let unstoredMax = 8

    var placed: PlacedOrder? { if case .order(let placed) = origin { placed } else { nil } }
    var pool: String? { if case .matchmaker(let pool) = origin { pool } else { nil } }

    var terms: SiteTerms {
        get { placed?.order.terms ?? poolSettings.terms }
        set {
            guard var placed else {
                poolSettings.terms = newValue
                return
            }
            placed.order.terms = newValue
            origin = .order(placed)
        }
    }

    /// The first revision that players may not see, because the store lacks its order or result.
    var heldRevision: UInt64? { unstored.first { $0.event.holdsPlayers }?.revision }

    func user(_ key: UInt64) -> String? { users.first { $0.key == key }?.id }

    func traits(of key: UInt64?) -> UserTraits? { users.first { $0.key == key }?.traits }

    /// Call this before a text of the user reaches others.
    func refuseIfMuted(_ key: UInt64?) throws(ErrorCode) {
        if traits(of: key)?.isMuted == true { throw .muted }
    }
}

/// What an absence means in a match with a stake.
struct StakeTerms {
    let forfeits: Bool
    /// For how long the match waits for each user in all.
    let timeBank: Duration

    /// An order's default is its `joinWithin`, up to this time.
    fileprivate static let defaultBankMax = Duration.seconds(120)
    fileprivate static let defaultBankInPools = Duration.seconds(60)
}

/// An order with what the cluster has added when it accepted it.
struct PlacedOrder: Equatable {
    let id: String
    var order: MatchOrder
    /// The instance number of the room that was opened for it.
    let instance: UInt64
    /// Seconds since 1970.
    let time: UInt64
    /// The view in which that happened.
    let lineage: UInt64
    let view: UInt64
}

/// Something that a room has to put into the store. Times are seconds since 1970.
enum SiteEvent: Equatable {
    /// A site's order, or a pool's table whose users pay with entries.
    case ordered
    case started(MatchSheet, time: UInt64)
    case ended(MatchSheet, MatchEnding)
    /// - Parameter revision: distinguishes it from the room's other reports.
    case reported(MatchSheet.Person, revision: UInt64, time: UInt64, ReportDetails = .init())

    var holdsPlayers: Bool {
        switch self {
        case .ordered, .ended: true
        case .started, .reported: false
        }
    }
}

struct ReportDetails: Equatable {
    /// Nil for a guest without a name.
    var reporter: MatchSheet.Person?
    /// The number of the match at the table; nil before it.
    var match: Int?
    var reason: Complaint.Reason?
}

extension RoomState {
    var matchNumber: Int { position.company?.match ?? 1 }

    /// Nil unless the present match has a stake. The players at a pool's table agree on a rematch themselves.
    var terms: StakeTerms? {
        switch site?.origin {
        case .order(let placed):
            StakeTerms(
                forfeits: placed.order.onAbsence == .forfeit,
                timeBank: placed.order.terms.timeBank
                    ?? min(placed.order.joinWithin, StakeTerms.defaultBankMax))
        case .matchmaker where matchNumber == 1:
            StakeTerms(
                forfeits: site?.poolSettings.forfeits == true,
                timeBank: site?.poolSettings.terms.timeBank ?? StakeTerms.defaultBankInPools)
        case .matchmaker, nil: nil
        }
    }

    /// Nil at a table that its players have chosen themselves.
    var shownTerms: TableTerms? {
        guard let site, site.origin != nil else { return nil }
        var shown = TableTerms(site.terms)
        guard let terms else { return shown }
        shown.match = MatchJSON.id(of: self)
        shown.pool = site.pool
        shown.stake = site.terms.stake
        shown.title = site.terms.title
        shown.timeLimitMs = site.terms.timeLimit?.wholeMilliseconds
        shown.bots = site.placed == nil ? site.poolSettings.allowsBots : !terms.forfeits
        guard terms.forfeits else { return shown }
        shown.onAbsence = MatchOrder.Absence.forfeit.rawValue
        shown.timeBankMs = terms.timeBank.wholeMilliseconds
        return shown
    }

    /// Whether the site can read and cancel the present match. A pool's match has no sheet without a webhook.
    var hasOpenMatch: Bool {
        site?.sheet != nil
            || site?.pool != nil && site?.closing == nil && matchNumber == 1 && !position.isOver
    }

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
    mutating func register(_ signed: SignedUser) -> UInt64 {
        var user = SiteState.User(signed.id, issuedAt: signed.issuedAt, in: self)
        user.traits = signed.traits
        let key = user.key
        let present =
            Seat.all.compactMap { players[$0]?.key } + players.lapsed.map(\.player.key)
            + spectators.all.map(\.key)
        var site = site.take() ?? SiteState()
        site.users.removeAll { $0.key == key || !present.contains($0.key) }
        site.users.append(user)
        self.site = site
        return key
    }

    func person(on seat: Seat) -> MatchSheet.Person? {
        players[seat].map {
            MatchSheet.Person(user: site?.user($0.key), name: position.seats[seat.index]?.name)
        }
    }
}
