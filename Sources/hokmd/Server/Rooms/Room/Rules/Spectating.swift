internal import PlayerProtocol
internal import RoomMessages

/// What the others see of a table's spectators: their names and their chat.
enum Spectating {
    /// Every session gets the whole list after each change.
    private static let namedMax = 16

    static func announce(in room: inout RoomState) {
        guard room.spectators.wasWatched else { return }
        let list = SpectatorList(
            count: room.audience.spectatorCount, named: named(in: room).compactMap(\.entry),
            allowsChat: !room.hasStrangers)
        room.audience.announce(.spectators(list), now: room.now)
    }

    /// Handles a spectator's `say` or `emote`. The line is not part of the table's history.
    static func say(
        _ text: String, isEmote: Bool, by session: SessionID, in room: inout RoomState
    ) throws(ErrorCode) {
        guard !room.hasStrangers, let spectator = room.spectators[session],
            let entry = spectator.entry
        else { throw .notJoined }
        guard !room.bans.removed.contains(spectator.key) else { throw .removed }
        try room.site?.refuseIfMuted(spectator.key)
        // A new owner must not send the line a second time.
        room.audience.markChanged()
        room.audience.send(
            entry.said(text, isEmote: isEmote),
            to: room.audience.connections)
    }

    private static func named(in room: borrowing RoomState) -> ArraySlice<Spectators.Spectator> {
        room.spectators.all.filter {
            $0.shown != nil && room.audience.has($0.session) && !room.bans.removed.contains($0.key)
        }.prefix(namedMax)
    }
}
