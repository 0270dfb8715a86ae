package import PlayerProtocol

/// Takes the users whom their site has removed out of a room, and silences those whom it has muted. The seat tokens of
/// removed users end with their seats.
enum Removals {
    /// Whether the room has such a user.
    static func isDue(_ revocations: Revocations, in room: borrowing RoomState) -> Bool {
        guard !revocations.isEmpty else { return false }
        return room.site?.users.contains {
            $0.isRefused(by: revocations) || $0.isNewlyMuted(by: revocations)
        } == true
    }

    /// A removed player counts as one who has left.
    static func apply(_ revocations: Revocations, in room: inout RoomState) {
        guard isDue(revocations, in: room), let site = room.site else { return }
        for (index, user) in site.users.enumerated() where user.isNewlyMuted(by: revocations) {
            room.site?.users[index].traits.isMuted = true
        }
        let keys = site.users.filter { $0.isRefused(by: revocations) }.map(\.key)
        let seats = room.players.seats { keys.contains($0.key) }
        let sessions =
            room.spectators.all.filter { keys.contains($0.key) }.map(\.session)
        room.audience.dismiss(Revocations.notice) {
            $0.seat.map(seats.contains) ?? sessions.contains($0.session)
        }
        for session in sessions { _ = room.spectators.remove(session) }
        for seat in seats { room.vacate(seat) }
        for key in keys { room.players.forgetLapsed(key) }
        room.site?.users.removeAll { keys.contains($0.key) }
        room.needsCheckpoint = true
    }
}

extension RoomManager {
    /// Removes the users whose tokens are refused now.
    ///
    /// - Parameter revocations: nil makes signed users wait for them.
    package mutating func use(_ revocations: Revocations?) {
        turn.revocations = revocations
        guard let revocations else { return }
        for running in rooms.sorted(where: { Removals.isDue(revocations, in: $0.room.state) }) {
            change(running.code) { Removals.apply(revocations, in: &$0.state) }
        }
    }
}
