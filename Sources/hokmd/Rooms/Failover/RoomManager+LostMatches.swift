internal import Game
internal import Link

// Counts the matches that ended because their room was lost.
extension RoomManager {
    /// More rooms than two servers hold.
    private static let vanishedMax = 16_384

    /// Counts the match of a room whose copies are given up, unless the best copy shows none.
    mutating func countLostMatch(in offers: [RoomOffer]) {
        let best = offers.max { ($0.epoch, $0.revision) < ($1.epoch, $1.revision) }
        guard let best else { return }
        var room = try? Room(
            record: best.record, revision: best.revision, settings: settings, now: turn.now)
        if room?.metrics().isInMatch ?? true { turn.counters.matchesLost += 1 }
    }

    /// Counts a room of which no copy is left, when its players try to return to it. No server
    /// knows its state, so it counts as a lost match.
    mutating func countVanished(_ code: RoomCode, roomInstance: UInt64) {
        guard rooms.ended.epoch(of: code) == nil, !vanished.contains(roomInstance) else { return }
        // The players keep trying. If the previous owner is still there, it has counted the room.
        let previous = map.remembered.reversed().lazy
            .compactMap { [map] in map.holders(of: code, in: $0)?.first }.first { $0 != instance }
        if let previous, map.contains(previous) { return }
        if vanished.count == Self.vanishedMax { vanished.removeAll() }
        vanished.insert(roomInstance)
        turn.counters.roomsVanished += 1
        turn.counters.matchesLost += 1
    }
}
