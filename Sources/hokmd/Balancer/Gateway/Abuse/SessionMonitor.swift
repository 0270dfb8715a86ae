internal import Core
internal import Link
internal import PlayerProtocol
internal import Synchronization

/// Applies the word filter and the quotas to one player's connection, and counts how it is used.
///
/// The quotas count per signed user if the session has one, and otherwise per address.
struct SessionMonitor {
    private enum Request {
        /// `create` or `quick`, which has used the address's quota of rooms.
        case newRoom
        case byCode
        case resume
        /// A link can't be guessed, so it uses no quota. In the room, it counts as `byCode`.
        case byLink
    }

    private enum Phase {
        case outside
        case asking(Request, since: Instant)
        case inRoom(Request, since: Instant)
    }

    /// `nil` if the client's address is not limited.
    private let address: Address?
    private var user: Admission.Origin?
    private let moderation: Moderation
    private let counters: GatewayCounters
    private let refusals: RefusalLog
    private var phase = Phase.outside
    /// Whether the client asked for a seat in another's room and has not left it. If abandoned, that
    /// seat keeps the room open after its creator has left, so it then counts as a room.
    private var isInOthersRoom = false

    /// A resume counts as failed if its client gives up after waiting this long.
    private static let resumeWaitMax = Duration.seconds(3)

    init(
        address: Address?, moderation: Moderation, counters: GatewayCounters, refusals: RefusalLog
    ) {
        self.address = address
        self.refusals = refusals
        self.moderation = moderation
        self.counters = counters
    }

    /// Checks a message that the session is about to carry out.
    ///
    /// - Returns: the error with which the session must refuse it, if any.
    mutating func screen(
        _ body: PlayerMessage.Body, of profile: ClientProfile = ClientProfile(), now: Instant
    )
        -> ErrorCode?
    {
        var user: SignedUser? { profile.user }
        var entry: Request { profile.table == nil ? .byCode : .byLink }
        switch body {
        case .create(let name, _), .quick(let name):
            return screen(name: name, now: now) ?? begin(.newRoom, of: user, now: now)
        case .join(_, let name, _) where profile.table?.options != nil:
            // The new room's code shows whether another room has the usual one, so this is a try too.
            return screen(name: name, now: now) ?? begin(.byCode, of: user, now: now)
                ?? begin(.newRoom, of: user, now: now)
        case .join(_, let name, _):
            isInOthersRoom = true
            return screen(name: name, now: now) ?? begin(entry, of: user, now: now)
        case .watch:
            isInOthersRoom = false
            return begin(entry, of: user, now: now)
        case .resume: return begin(.resume, of: nil, now: now)
        case .input(.table(.sit(_, let name?, _))):
            isInOthersRoom = true
            return screen(name: name, now: now)
        case .input(.say(let text)), .input(.emote(let text)):
            guard moderation.filter.refuses(text, in: .chat) else { return nil }
            report(.word, .chatRefused, now: now)
            return .textRefused
        case .input(.table(.share(let text))):
            guard moderation.filter.refuses(shared: text) else { return nil }
            report(.word, .chatRefused, now: now)
            return .textRefused
        case .input(.table(.report)), .input(.table(.reportSpectator)),
            .input(.table(.reportPerson)), .input(.table(.complain)):
            guard case .inRoom = phase else { return .notJoined }
            guard withQuotas({ $0.reports.take($1, now: now) }) ?? true else {
                report(.reports, .rateLimited, now: now)
                return .rateLimited
            }
            counters.count(.namesReported)
        case .input(.leave):
            // A player who leaves keeps no room open. A resumed seat was counted earlier.
            isInOthersRoom = false
            guard case .inRoom(let request, let since) = phase, request != .byCode else {
                return nil
            }
            withQuotas { $0.rooms.count(-1, of: $1, now: now) }
            phase = .inRoom(.byCode, since: since)
        case .visit(let id, let days):
            guard withQuotas({ $0.visits.take($1, now: now) }) ?? true else { return nil }
            let events = moderation.visitors.withLock {
                $0.count(id, daysSinceLast: days, now: now)
            }
            for event in events { counters.count(event) }
        // These have no text for the word filter and no quota. They are listed, so that a new
        // message cannot pass unchecked.
        case .ping, .input(.bots), .input(.trump), .input(.play),
            .input(.house),
            .input(.table(.sit(_, nil, _))), .input(.table(.arrange)), .input(.table(.remove)),
            .input(.table(.options)), .input(.table(.start)), .input(.table(.again)),
            .input(.table(.back)), .input(.table(.replay)), .input(.table(.silent)),
            .input(.table(.heard)), .input(.table(.admit)), .input(.table(.concede)),
            .input(.table(.claim)),
            .input(.table(.drawPartners)), .input(.table(.strength)), .input(.table(.unknown)):
            break
        }
        return nil
    }

    /// Counts a refused token as a wrong code of the address.
    ///
    /// An address beyond its quota still has its tokens checked, since other users may share it.
    /// But each further bad token costs it a connection.
    ///
    /// - Returns: whether the connection may stay open.
    mutating func allowsBadToken(now: Instant) -> Bool {
        user = nil
        guard withQuotas({ $0.wrongCodes.take($1, now: now) }) == false else { return true }
        report(.wrongCodes, .refusedTryLimit, now: now)
        return false
    }

    /// Handles the answer to the request for a place in a room.
    mutating func answered(_ refusal: ErrorCode?, now: Instant) {
        guard case .asking(let request, _) = phase else { return }
        phase =
            refusal == nil ? .inRoom(request == .byLink ? .byCode : request, since: now) : .outside
        switch (request, refusal) {
        case (.resume, nil): counters.count(.resumesDone)
        case (.resume, .unavailable): counters.count(.resumesFailed)
        case (.resume, _): counters.count(.resumesExpired)
        case (.byCode, .noSuchRoom), (.newRoom, nil), (.byLink, _): break
        case (.byCode, _): withQuotas { $0.wrongCodes.count(-1, of: $1, now: now) }
        case (.newRoom, .some): withQuotas { $0.rooms.count(-1, of: $1, now: now) }
        }
    }

    mutating func closed(now: Instant) {
        switch phase {
        case .inRoom(let request, let since):
            counters.count(stay: since.duration(to: now))
            if request == .byCode, isInOthersRoom {
                withQuotas { $0.rooms.count(1, of: $1, now: now) }
            }
        case .asking(.resume, let since) where since.duration(to: now) < Self.resumeWaitMax: break
        // The client may have closed because the answer was late, so the try stays counted.
        case .asking(.byCode, _): break
        case .asking: answered(.unavailable, now: now)
        case .outside: break
        }
        phase = .outside
    }

    private func screen(name: String, now: Instant) -> ErrorCode? {
        guard moderation.filter.refuses(name, in: .names) else { return nil }
        report(.word, .namesRefused, now: now)
        return .nameRefused
    }

    private mutating func begin(_ request: Request, of user: SignedUser?, now: Instant)
        -> ErrorCode?
    {
        self.user = user.map(Admission.Origin.init)
        if request == .newRoom, withQuotas({ $0.rooms.take($1, now: now) }) == false {
            report(.rooms, .refusedRoomLimit, now: now)
            return .tooManyRooms
        }
        // Each code counts as wrong until a room answers, so that many connections at once get no
        // more tries. A right code is refused as well, or the limit would not slow down guessing.
        if request == .byCode, withQuotas({ $0.wrongCodes.take($1, now: now) }) == false {
            report(.wrongCodes, .refusedTryLimit, now: now)
            return .tooManyTries
        }
        phase = .asking(request, since: now)
        return nil
    }

    private func report(_ reason: RefusalLog.Reason, _ event: Counter, now: Instant) {
        counters.count(event)
        refusals.log(reason, from: address, now: now)
    }

    /// - Returns: `nil` for a guest whose address is not limited.
    @discardableResult
    private func withQuotas<Result: Sendable>(
        _ body: (inout Moderation.Quotas, Admission.Origin) -> Result
    ) -> Result? {
        guard let origin = user ?? address.map(Admission.Origin.init) else { return nil }
        return moderation.quotas.withLock { body(&$0, origin) }
    }
}

extension Admission.Origin {
    /// The unit for a signed user: a hash under the random key of this process. It equals no
    /// address, because only IPv6 has sites.
    fileprivate init(_ user: SignedUser) {
        self.init(isIPv6: false, isSite: true, bits: UInt64(truncatingIfNeeded: user.id.hashValue))
    }
}
