internal import Core
internal import PlayerProtocol
internal import RoomMessages

/// A session's request to the lobby for a seat at any table.
struct LobbyRequest {
    var name: String
    /// Set if the request is for the matchmaker.
    var user: SignedUser?
    var preferences: QuickPreferences
    var reply: SessionState.Reply
    /// The last queue position that the player received.
    var position: Int?
    /// Whether the server that the lobby had assigned before had no free seat.
    var wasFull = false
    /// The client's former session, until the lobby has given its place to this one.
    var replaces: SessionID?
    var attempt: ConnectAttempt

    /// Sends the request for a seat to the owner of the lobby, if it is reachable and was not asked
    /// yet.
    mutating func reroute(
        _ session: SessionID, _ router: Router, isNewView: Bool, now: Instant,
        effects: inout [SessionEffect]
    ) {
        let former = attempt.asked
        let route = router.routeToLobby
        if let former, route != .open(former) {
            // The wait for the new lobby starts now. The old lobby must not give the player a seat
            // as well.
            attempt = ConnectAttempt(since: now)
            if router.isReachable(former) {
                effects.append(.toServer(former, .abandon(session)))
            }
        }
        let node = attempt.follow(route, isNewView: isNewView, now: now)
        guard let node else { return }
        effects.append(
            .toServer(
                node,
                .seek(
                    session, id: reply.id, name: name, wasFull: wasFull, user: user,
                    preferences: preferences, replaces: replaces)))
    }
}
