internal import Core
internal import Link
internal import PlayerProtocol

// Moves a session to another process. Its room sees only a rejoin on another link.
extension SessionMachine {
    /// The session for another process; nil while a request for a place is unanswered. That request
    /// could reach the server after the new process's own, and tie the session to the old link.
    var saved: SavedSession? {
        let place: SavedSession.Place
        switch state {
        case .fresh: place = .outside
        case .queued(let queued):
            guard queued.reply == .given, let position = queued.position else { return nil }
            place = .queued(name: queued.name, position: position)
        case .joined(let joined): place = .room(joined.membership)
        case .rejoining(let rejoining) where rejoining.attempt.asked == nil:
            place = .room(rejoining.membership)
        case .attaching, .rejoining, .closed: return nil
        }
        if case .room(let membership) = place, membership.hasLeft { return nil }
        return SavedSession(id: id, profile: profile, signedName: signedName, place: place)
    }

    /// Ends a saved session here without telling its room. The lobby is told, because it would
    /// otherwise queue the player twice.
    mutating func suspend(effects: inout [SessionEffect]) {
        if case .queued = state { ended(effects: &effects) }
        state = .closed
    }

    /// Continues a saved session in a new machine.
    mutating func restore(
        _ saved: SavedSession, now: Instant, router: Router, effects: inout [SessionEffect]
    ) {
        profile = saved.profile
        signedName = saved.signedName
        switch saved.place {
        case .outside: break
        case .queued(let name, let position):
            seek(name, .given, position: position, now: now, router: router, effects: &effects)
        case .room(let membership):
            if membership.level > 1 { effects.append(.watchPresence) }
            if membership.pending.isFull { reading.pause(effects: &effects) }
            rejoin(membership, ConnectAttempt(since: now), router, now: now, effects: &effects)
        }
    }
}
