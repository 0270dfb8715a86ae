internal import Core
internal import PlayerProtocol
internal import RoomMessages

/// A session's request to the lobby for a seat at any table.
struct LobbyRequest {
    /// What remains of the request while the session goes to the room that the lobby has assigned.
    struct Origin {
        var position: Int?
        var isRepeated: Bool
        /// From when the client's sign of life is too old to begin a match.
        var signEnd: Instant
    }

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
    /// Whether the gateway has asked again after the client got its reply. The client may play elsewhere by now.
    var isRepeated = false
    /// Since when the matchmaker waits for a sign of life.
    var drawnAt: Instant?
    var signEnd = Instant.never

    /// The matchmaker waits 3 s for the other users of a table, and then the frames take their time.
    private static let signLasts = Duration.seconds(5)

    var origin: Origin { Origin(position: position, isRepeated: isRepeated, signEnd: signEnd) }

    /// Answers the matchmaker's `drawn`.
    mutating func confirmDraw(_ session: SessionID, now: Instant, effects: inout [SessionEffect]) {
        guard let asked = drawnAt.take(), now - asked <= ConnectAttempt.signAgeMax,
            let node = attempt.asked
        else { return }
        signEnd = now + Self.signLasts
        effects.append(.toServer(node, .present(session)))
    }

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
        isRepeated = reply == .given
        drawnAt = nil
        signEnd = .never
        effects.append(.toServer(node, frame(of: session, router.firstConfirmation(for: node))))
    }

    func frame(of session: SessionID, _ confirmation: Confirmation) -> GatewayFrame {
        .seek(
            session, id: reply.id, name: name, wasFull: wasFull,
            user: user.map(confirmation.readable),
            preferences: preferences, replaces: replaces, confirmation: confirmation)
    }
}
