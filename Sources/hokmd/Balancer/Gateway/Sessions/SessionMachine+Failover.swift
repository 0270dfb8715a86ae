public import Core
internal import Game
internal import Gossip
internal import PlayerProtocol
internal import RoomMessages

// Keeps a player's session attached to its room when the room moves or its server dies.
//
// When the link to the room's server is lost or a new view names another owner, `rerouted` sends a
// rejoin request to the new owner, followed by all inputs without an acknowledgement. The player's
// socket stays open meanwhile, for at most `hold`.
extension SessionMachine {
    /// Asks the owner of a room to create it or to let the player in.
    mutating func attach(
        to room: RoomCode, _ attach: Attach, _ reply: SessionState.Reply, position: Int? = nil,
        now: Instant, router: Router, effects: inout [SessionEffect]
    ) {
        state = .attaching(
            AttachRequest(
                room: room, attach: attach, reply: reply, attempt: ConnectAttempt(since: now),
                firstOwner: router.owner(of: room), position: position))
        rerouted(router, now: now, effects: &effects)
    }

    /// Asks the lobby for a seat.
    ///
    /// - Parameters:
    ///   - position: the last queue position that the player received, if the lobby had already
    ///     assigned a room and the player got no seat there.
    ///   - wasFull: whether that happened because the server had no free seat.
    mutating func seek(
        _ name: String, _ reply: SessionState.Reply, position: Int? = nil, wasFull: Bool = false,
        now: Instant, router: Router, effects: inout [SessionEffect]
    ) {
        state = .queued(
            LobbyRequest(
                name: name, user: profile.user?.hasPreferences == true ? profile.user : nil,
                preferences: profile.preferences, reply: reply, position: position,
                wasFull: wasFull,
                attempt: ConnectAttempt(since: now)))
        rerouted(router, now: now, effects: &effects)
    }

    /// Whether the session is in a room that it still reaches. Only a new view changes the owner.
    /// `mutating`, so that Swift reads the session in place.
    mutating func isSettled(_ router: Router, isNewView: Bool) -> Bool {
        guard case .joined(let joined) = state else { return false }
        return isNewView
            ? router.route(to: joined.membership.room) == .open(joined.node)
            : router.isReachable(joined.node)
    }

    /// Sends the pending request again if needed. Called when the links or the view change, and
    /// when the time for a retry has come.
    public mutating func rerouted(
        _ router: Router, isNewView: Bool = false, now: Instant, effects: inout [SessionEffect]
    ) {
        switch state {
        case .attaching(let attaching):
            requestPlace(attaching, router, isNewView: isNewView, now: now, effects: &effects)
        case .queued(var queued):
            queued.reroute(id, router, isNewView: isNewView, now: now, effects: &effects)
            state = .queued(queued)
        case .joined(let joined):
            guard router.route(to: joined.membership.room) != .open(joined.node) else { return }
            rejoin(
                joined.membership, ConnectAttempt(since: now), router, now: now, effects: &effects)
        case .rejoining(let rejoining):
            requestRejoin(rejoining, router, isNewView: isNewView, now: now, effects: &effects)
        case .fresh, .closed: return
        }
    }

    /// Sends the request for a place to the room's owner, if it is reachable and was not asked yet.
    ///
    /// A server opens a new room without a look at the store. So a request that may have opened a room
    /// is never repeated under that code: the first room may still run, or return from a disk.
    private mutating func requestPlace(
        _ attaching: AttachRequest, _ router: Router, isNewView: Bool, now: Instant,
        effects: inout [SessionEffect]
    ) {
        var attaching = attaching
        let route = router.route(to: attaching.room)
        let node = attaching.attempt.follow(route, isNewView: isNewView, now: now)
        let isRepeated = node != nil && attaching.attempt.mayHaveBeenApplied
        // Another player of the same table may have opened it on the earlier owner.
        let hasNewOwner = router.owner(of: attaching.room) != attaching.firstOwner
        switch attaching.attach {
        case .create where isRepeated:
            // No player has seen the former code.
            effects.append(.withdraw(attaching.room))
            var codes = Randomness(seed: id.rawValue ^ UInt64(attaching.room.number))
            var placing = router
            attaching.room = placing.placeNewRoom(using: &codes)
            attaching.attempt.askAgain()
            return requestPlace(attaching, router, isNewView: false, now: now, effects: &effects)
        case .quick(let name, isNew: true) where isRepeated || hasNewOwner:
            attaching.attach = .quick(name: name, isNew: false)
        case .matched where hasNewOwner:
            return refused(.roomFull, attaching, now: now, router: router, effects: &effects)
        case .create, .quick, .matched, .join, .watch, .resume, .rejoin: break
        }
        if node != nil, attaching.attach.isFromLobby,
            let former = attaching.attempt.mayHaveBeenAppliedBy, !router.handsRoomsOver(former)
        {
            // That server may still run the room, so the lobby assigns another one.
            return refused(.roomFull, attaching, now: now, router: router, effects: &effects)
        }
        state = .attaching(attaching)
        guard let node else { return }
        let frame = GatewayFrame.attach(
            id, id: attaching.reply.id, attaching.room, attaching.attach, profile)
        effects.append(.toServer(node, frame))
    }

    /// Starts to rejoin a room whose server this session has lost.
    mutating func rejoin(
        _ membership: RoomMembership, _ attempt: ConnectAttempt, _ router: Router,
        now: Instant, effects: inout [SessionEffect]
    ) {
        guard !membership.hasLeft else {
            state = .closed
            return effects.append(.close(.left))
        }
        requestRejoin(
            SessionState.Rejoining(membership: membership, attempt: attempt), router, now: now,
            effects: &effects)
    }

    /// Sends the rejoin request and the pending inputs to the room's owner, if it is reachable and
    /// was not asked yet.
    private mutating func requestRejoin(
        _ rejoining: SessionState.Rejoining, _ router: Router, isNewView: Bool = false,
        now: Instant, effects: inout [SessionEffect]
    ) {
        var rejoining = rejoining
        let route = router.route(to: rejoining.membership.room)
        let node = rejoining.attempt.follow(route, isNewView: isNewView, now: now)
        if let node {
            var profile = rejoining.membership.level > 1 ? profile : ClientProfile()
            profile.user = self.profile.user
            rejoining.membership.sendRejoin(
                as: profile, to: node, reading: &reading, effects: &effects)
        }
        state = .rejoining(rejoining)
    }

    // MARK: Timeouts

    /// Tells the player that the game is waiting, once the room has been unreachable for a while.
    mutating func sendWaitingNotice(
        _ rejoining: SessionState.Rejoining, now: Instant, effects: inout [SessionEffect]
    ) {
        guard rejoining.attempt.since.advanced(by: Self.waitingAfter) <= now else { return }
        var rejoining = rejoining
        if let notice = rejoining.membership.pause.routeLost() { effects.append(.send(notice)) }
        state = .rejoining(rejoining)
    }

    /// Ends the wait for a room that did not answer within `hold`.
    mutating func giveUp(_ attaching: AttachRequest, now: Instant, effects: inout [SessionEffect]) {
        guard attaching.reply != .given else { return closeAfterHold(effects: &effects) }
        attaching.release(id, effects: &effects)
        refusePlace(attaching.reply.id, .unavailable, now: now, effects: &effects)
        for held in attaching.pending.inputs { refuse(held.id, .notJoined, effects: &effects) }
    }

    /// Ends the wait for the lobby after it did not answer within `hold`.
    mutating func giveUp(_ queued: LobbyRequest, now: Instant, effects: inout [SessionEffect]) {
        guard queued.reply != .given else { return closeAfterHold(effects: &effects) }
        if let node = queued.attempt.asked { effects.append(.toServer(node, .abandon(id))) }
        refusePlace(queued.reply.id, .unavailable, now: now, effects: &effects)
    }

    /// Closes the socket of a player whose room was unreachable for longer than `hold`.
    mutating func giveUp(
        _ rejoining: SessionState.Rejoining, effects: inout [SessionEffect]
    ) {
        if rejoining.attempt.wasLost {
            effects += [.send(Self.lossNotice), .countLossNotice]
        }
        closeAfterHold(effects: &effects)
    }

    private static let lossNotice = ServerMessage.notice(
        "both servers that held this room failed at once: it is lost, unless one of them comes back",
        code: "room_lost")

    /// Closes the socket. The seat's token stays valid, so that the client can resume later.
    private mutating func closeAfterHold(effects: inout [SessionEffect]) {
        effects.append(.countHeldTooLong)
        close(.tryLater, effects: &effects)
    }
}
